// story.js - events in sentences. If a run is `brief`, they leave out details.

// In the order of enum labrpc_why.
const WHYS = ['it is still on its way', 'there is no connection', 'the network lost it', 'the test dropped it',
              'the server crashed or was cut off', 'the caller crashed'];

const KEY_MOST = 40, FIELDS_MOST = 90, CALL_MOST = 160, NAMES_MOST = 16; // characters

function timeText(run, at, digits = 3) {
    return run.servers ? (at / 1e6).toFixed(digits) : String(at);
}

// A scenario may name its servers, as the paper's figures do.
const nameOf = (run, server) => run.serverNames[server] || `${server}`;

function hostName(run, lane) {
    return lane < run.servers ? run.serverNames[lane] || `server ${lane}` : `${run.servers ? 'clerk' : 'client'} ${lane - run.servers}`;
}

// A text about "server 0" or "servers 1, 2 and 3", with those names.
function withNames(run, text) {
    return !run.serverNames.length ? text : text.replace(/\b[Ss]erver(?: ?(\d)|s (\d(?:(?:, | and | or )\d)+))\b/g,
        (all, one, several) => (one ?? several).replace(/\d/g, server => hostName(run, +server)));
}

function commandName(run, command) {
    return run.names.get(command) ?? (command > 0 ? 'c' + command : 'no-op');
}

// A text of the tester, with the names that the scenario has for commands and servers.
function renamed(run, text) {
    return withNames(run, text).replace(/\bc(\d+)\b/g, (all, n) => run.names.get(+n) ?? all);
}

function commandsText(run, commands, count = commands.length) {
    const names = commands.map(c => commandName(run, c)).join(', ');
    return count > 3 || count > 1 && names.length > NAMES_MOST ? `${count} entries` : names;
}

// What a message is about, as far as its fields tell.
function gist(run, message) {
    const request = fieldsOf(run, message.request), reply = fieldsOf(run, message.reply);
    const {term, vote, pre, snapshot} = formOf(run, message.request);
    const list = request.find(([, value]) => value[0]?.[1] >= 0)?.[1];
    const entries = !list || snapshot || !run.hasRaft ? undefined :
        commandsText(run, list.slice(0, -1).map(entry => entry[1]), list.at(-1));
    return {
        entries, pre, snapshot,
        style: entries ? 'entries' : vote ? 'vote' : 'plain',
        term: request[term - 1]?.[1],
        // A lone flag may only fill the reply of a one-way message; an answer also has a term.
        yes: reply.length > 1 ? reply.find(([, value]) => typeof value === 'boolean')?.[1] : undefined,
    };
}

// Is it no message of a Raft, nor of a clerk to the one service?
const isOwnProtocol = (run, {lane, to}) => !run.hasRaft || lane < run.servers && groupOf(run, lane) !== groupOf(run, to);

function fieldsText(run, item) {
    const fields = fieldsOf(run, item).filter(([name]) => name !== 'unused')
        .map(([name, value]) => `${name}: ${Array.isArray(value) ? `${value.at(-1)} items` : value === '' ? '""' : value}`);
    return fields.length ? ` {${abridged(fields.join(', '), FIELDS_MOST)}}` : '';
}

function messageSentence(run, message) {
    const {entries, style, term, yes, pre} = gist(run, message);
    const from = hostName(run, message.lane), to = hostName(run, message.to);
    const inTerm = term === undefined ? '' : ` (term\xa0${term})`;
    const isOwn = isOwnProtocol(run, message), reply = isOwn && message.reply && fieldsText(run, message.reply);
    const what = `${entries ?? (pre ? 'a pre-vote request' : message.method)}${isOwn ? fieldsText(run, message.request) : ''} from ${from}${inTerm}`;
    const why = WHYS[message.why ?? 0];
    if (message.arrived === undefined) return `${what} does not reach ${to}: ${why}`;
    return (pre && yes !== undefined
        ? `${to} ${yes ? 'grants' : 'refuses'} ${from} a pre-vote${inTerm.replace('(', '(for ')}`
        : style === 'vote' && yes !== undefined
        ? `${to} ${yes ? 'votes' : 'does not vote'} for ${from}${inTerm}`
        : isOwn ? `${to} gets ${what}${reply ? `, and replies${reply}` : ''}`
        : `${to} ${yes === false ? 'refuses' : 'gets'} ${what}`) +
        (message.isRetry ? `; ${from} retries` : '') +
        (yes === false && message.repeats > 1 ? `, after ${message.repeats} identical requests` : '') +
        (message.wrong ? ', its second vote in this term' : '') +
        (!run.brief && message.arrived - message.sent > LATE_US
            ? `, sent at ${timeText(run, message.sent)} s` : '') +
        (message.returned !== undefined || run.brief && !(message.reply && message.why) ? ''
            : message.reply ? `; the reply does not arrive: ${why}` : '; it does not reply');
}

function lateReplySentence(run, event) {
    const {message} = event, {term, yes} = gist(run, message);
    const now = stateAt(run, event.lane, event)?.term;
    return `${hostName(run, event.lane)}${term < now ? `, now in term ${now},` : ''} gets ` +
        `the ${run.brief ? '' : 'late '}${yes === undefined ? 'reply' : yes ? '“yes”' : '“no”'} of ` +
        `${hostName(run, message.to)} to its ${message.method}${term ? ' of term ' + term : ''}`;
}

// Said of a commit, because most bugs of safety show here first.
function commitSentence(run, event) {
    const {commit, role, lane, term} = event, peers = peersOf(run, lane);
    const states = peers.map(peer => stateAt(run, peer, event));
    const logs = role !== 'leader' ? [] : states.map(({save}) => savedLog(run, save, entry => entry.index <= commit));
    const entries = logs.map(log => log.entries.find(entry => entry.index === commit)), entry = entries[peers.indexOf(lane)];
    if (!entry || appliesOther(run, lane, entry)) return `commits up to index ${commit}`;
    if (run.brief) return `commits index ${commit} in term ${term}`;
    const copies = states.filter(({save}, i) => entries[i] ? isSameEntry(entries[i], entry) : save?.snapshot >= commit).length;
    return `commits index ${commit} in term ${term}: ` +
        `${commandName(run, entry.command)}, of term ${entry.term}` +
        (states.some((state, i) => state.leftOut || isUnknown(logs[i], commit)) ? ''
            : `, saved on ${copies} of ${peers.length} servers`);
}

const beginsLife = ({old, commit, role}) => role === 'follower' && old.commit < 0 && commit >= 0;

function stateSentence(run, event) {
    const {old, role, term} = event;
    if (beginsLife(event)) {
        return `starts in term ${term}, with last index ${event.last}` +
            (old.last === undefined ? '' : ` (before: term ${old.term}, last index ${old.last})`);
    }
    if (role !== old.role || term !== old.term) {
        return role === 'leader' ? `becomes leader of term ${term}`
            : role === 'candidate' ? `stands for election in term ${term}` + (!event.heard ? ''
                : `, ${Math.round((event.at - event.heard.at) / 1000)} ms after it last heard from its leader`)
            : `${old.role === 'leader' ? 'steps down' : 'becomes a follower'} in term ${term}`;
    }
    return event.commit !== old.commit ? commitSentence(run, event)
        : `now has a log that ends at index ${event.last}`;
}

// How a save changes the saved log: {gone, added, now}, where `now` may lack its beginning. undefined: that is not known.
function changeOfLog(run, save) {
    const before = save.old.save, shared = before?.era === save.era ? sharedEntry(run, before.entry, save.entry) : 0;
    const [old, now] = [before, save].map(of => savedLog(run, of, entry => entry.number <= shared));
    const lacking = (log, other) => {
        const entries = new Map(other.entries.map(entry => [entry.index, entry]));
        return log.entries.filter(entry => !entries.has(entry.index) || !isSameEntry(entries.get(entry.index), entry));
    };
    const gone = lacking(old, now), added = lacking(now, old);
    const isKnown = !save.old.leftOut && !gone.some(({index}) => isUnknown(now, index)) && !added.some(({index}) => isUnknown(old, index));
    return isKnown ? {gone, added, now: now.entries} : undefined;
}

function saveSentence(run, save) {
    const plain = `saves its state (${save.bytes} bytes)`;
    if (!save.old.leftOut && save.snapshot !== (save.old.save?.snapshot ?? 0)) {
        return save.snapshot ? `saves a snapshot up to index ${save.snapshot}`
            : 'saves either no snapshot, or one that did not come from raft_snapshot()';
    }
    const {gone = [], added = [], now} = changeOfLog(run, save) ?? {};
    const names = log => commandsText(run, log.map(entry => entry.command));
    if (gone.length && gone[0].index < now[0]?.index) {
        return `saves its log from index ${now[0].index} on` +
            (save.snapshot < now[0].index - 1 ? ', but no snapshot of what is before' : '');
    }
    if (gone.length) {
        return (added.length ? `replaces ${names(gone)} by ${names(added)}`
            : `removes ${names(gone)}`) + ` at index ${gone[0].index}`;
    }
    return added.length ? `saves ${names(added)} at index ${added[0].index}` : plain;
}

function faultSentence(run, event) {
    const {name, words, value, lane, isSentence} = event, who = hostName(run, lane);
    if (name === 'links') return linksSentence(run, event);
    if (name === 'raft_read') return `${who} answers a read with index ${value}`;
    return isSentence ? withNames(run, words) : `${lane < 0 ? 'the test' : who}: ${words}`;
}

function operationSentence(run, op) {
    const {key, words, submit, apply} = op, who = hostName(run, op.lane);
    if (submit) {
        return `server ${submit.lane} has answered ${who}'s ${submit.operation}, but that command was never applied: ` +
            `the server applied ${run.names.has(apply.command) ? commandName(run, apply.command) : 'another one'} at its index, ${submit.index}`;
    }
    return `${who}${key && ', key ' + abridged(key, KEY_MOST)}: ${words}` + (op.returned === undefined || !op.wrong ? ''
        : op.isRejected ? '; the test fails when this call returns'
        : `; no order of the calls explains its result${run.servers ? '' : ', and the tab Report says why'}`);
}

function verdictText(run) {
    if (run.unfinished) return 'now';
    if (run.driver && run.rule === 'fail') return 'its own check has failed';
    return run.verdict === 'fail' && run.rule ? `the rule “${run.rule}” is broken`
        : run.rule && run.rule !== run.verdict ? `${run.verdict}: ${run.rule}` : run.verdict;
}

function sentence(run, event) {
    const who = hostName(run, event.lane), name = commandName(run, event.command);
    switch (event.kind) {
    case 'step': return `${event.number}. ${run.steps?.[event.number - 1] ?? ''}`;
    case 'fault': return faultSentence(run, event);
    case 'message': return messageSentence(run, event);
    case 'late': return lateReplySentence(run, event);
    case 'state': return `${who} ${stateSentence(run, event)}`;
    case 'save': return `${who} ${saveSentence(run, event)}`;
    case 'snapshot': return `the service of ${who} makes a snapshot up to index ${event.index}`;
    case 'log': return `${who} logs “${event.words}”`;
    case 'mark': return renamed(run, run.mark);
    case 'group': return `${groupName(event)}: servers ${peersOf(run, event.first).join(', ')}`;
    case 'config': return event === run.move ? moveSentence(run) : configSentence(event);
    case 'return': return `${who} answers the test's call of ${event.call.title}${event.wrong ? ', and the test fails' : ''}`;
    case 'call': return abridged(!event.words ? `${event.byServer ? who : 'the test'} calls ${event.title}${event.byServer ? '' : ' on ' + who}`
        : `the test ${event.byServer ? 'gets a call ' : ''}${event.words}`, CALL_MOST);
    case 'gap': return 'from here on, details are left out to keep this file small';
    case 'end': return verdictText(run);
    case 'submit':
        return event.index ? `${who} adds ${name} to its log at index ${event.index}` +
                (event.members ? `, a change to ${membersText(event.members)}` : '')
            : `${who} ${event.refused ? 'refuses' : 'is offered'} ${name}`;
    case 'apply':
        if (event.first) return `${who} applies the entries ${event.first} to ${event.index}`;
        return `${who} applies ${event.snapshot ? 'a snapshot up to' : name + ' at'}` +
            ` index ${event.index}`;
    case 'op': return operationSentence(run, event);
    }
}

// Does the short story need it? The others follow from these, or are drawn.
function isNews(run, event) {
    const {old} = event;
    switch (event.kind) {
    case 'message':
        return event.arrived !== undefined || event.struck;
    case 'save':
        return run.hasLogs && event.entry !== old.save?.entry;
    case 'fault':
        if (event.name === 'links') return !event.value || !!run.scenario;
        return event.name === 'start' ? event.value > 1
            : !!old || !event.name.includes('connect');
    case 'state':
        return event.role !== old.role ||
            (old.commit < 0 && event.commit >= 0 && old.term > 0) ||
            (event.role !== 'follower' &&
             (event.term !== old.term || event.commit !== old.commit));
    default:
        return !event.joined;
    }
}

// All words must fit: server:N, term:N, or a part of the sentence or method.
function matches(run, event, words) {
    return ['step', 'mark', 'end'].includes(event.kind) || words.every(word => {
        const [, key, number] = word.match(/^(server|term):[a-z]*(\d+)$/) ?? [];
        if (key === 'server') return [event.lane, event.to].some(lane => lane >= 0 && lane === serverOfDigit(number));
        if (key === 'term') {
            return +number === ((event.method && gist(run, event).term) ??
                                stateAt(run, event.lane, event)?.term);
        }
        event.text ??= `${sentence(run, event)} ${event.method ?? ''}`.toLowerCase();
        return event.text.includes(word);
    });
}
