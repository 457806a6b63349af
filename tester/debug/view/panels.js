// panels.js - the texts around the chart.

const STORY_LINES = 100; // before the cursor, and behind it

// A tape may come from anywhere, and readers paste these commands.
function shellWord(text) {
    return /^[\w./=-]+$/.test(text) ? text
        : `'${text.replace(/[\0-\x1f]/g, ' ').replaceAll("'", "'\\''")}'`;
}

function commandLine(run, command, name) {
    return [run.program, command, name, '--seed', run.seed, ...run.options.split(' ').filter(Boolean),
            ...run.impl_path ? ['--impl', run.impl_path] : []].map(shellWord).join(' ');
}

function leftOutText(run) {
    const kinds = ['faults and changes of role', 'saves, applies and calls',
                   'messages', 'heartbeats, repeats and log lines'];
    const parts = run.left_out.map((count, i) => count && `${count} ${kinds[i]}`).filter(Boolean);
    return parts.length > 0 && `Left out to keep this file small: ${parts.join('; ')}. ` +
        'The page keeps what is closest to the failure.';
}

const mistakeText = ({mistake}) => mistake && `The mistake: ${mistake.says}. In Raft, ${mistake.rule} (${mistake.where}).`;

// A broken rule becomes visible in a helper that reports or saves, which says less than its callers do.
const callerFirst = path => path.split(', from ').reverse().join(' → ');

const placeOfEnd = run => run.places || (run.verdict === 'fail' && run.where ? callerFirst(run.where) : run.where);

// ---- The explanation that `why` has printed ----

const passageLines = text => utf8(text).trimEnd().split('\n');

// The caption has the sentence of the mistake.
const failureLines = ({passages, mark}) => passages.filter(([kind]) => kind === 'failure')
    .flatMap(([, text]) => passageLines(text)).map(line => line.trim()).filter(line => !(mark && line === `mistake: ${mark}`));

// The lines of the banner, below its heading.
function endingLines(run, cause) {
    const place = !run.mistake && placeOfEnd(run);
    return run.passages ? [mistakeText(run), ...failureLines(run)]
        : [...[mistakeText(run), cause, run.what].map(text => text && renamed(run, text)), place && `In your code: ${place}`];
}

function passageElements([kind, text]) {
    if (kind === 'prose') return passageLines(text).map(line => html('p', {}, line.trim()));
    return kind === 'listing' ? html('pre', {}, passageLines(text).map(line => html('span', {class: line[0] === '>' ? 'wrong' : ''}, `${line}\n`))) : [];
}

// ---- The whole functions of its steps ----

function lineElement([hasRun, isOnScreen, text, values], number) {
    return html('div', {class: `${hasRun ? 'ran' : ''} ${isOnScreen ? 'quoted' : ''}`}, html('i', {}, `${isOnScreen ? '▸' : ''}${number}`),
                html('span', {}, utf8(text), values && html('em', {}, `// ${values}`)));
}

function functionElements(code, functions) {
    return functions.flatMap(({step, name, file, first, lines}, i) => [
        step !== functions[i - 1]?.step && html('p', {class: 'told'}, code.steps[step]),
        html('h3', {}, `${name}(), ${file}`),
        html('div', {class: 'function'}, lines.map((line, k) => lineElement(line, first + k)))]);
}

// Helpers that have decided nothing come last on the page, so that they hide nothing.
const isMain = ({isNear, lines}) => isNear || lines.some(([, isOnScreen]) => isOnScreen);

function mainCode(code) {
    return !code?.functions.length ? [] : [
        paragraph('faint', 'This page contains your code. Shaded lines ran at that moment, and ▸ marks those that why shows in a terminal.'),
        ...functionElements(code, code.functions.filter(isMain)), html('h2', {}, 'The whole explanation')];
}

function otherCode(code) {
    const others = code?.functions.filter(one => !isMain(one)) ?? [];
    return [others.length > 0 && html('h2', {}, 'The other functions that ran'), ...functionElements(code, others),
            paragraph('faint', code?.isCut && 'Further functions were left out to keep this file small.')];
}

// A long function may have its first marked line below the pane's end.
function revealMarkedLine() {
    const pane = byId('output'), marked = pane.querySelector('.function .quoted');
    const below = marked && marked.getBoundingClientRect().top - pane.getBoundingClientRect().top;
    if (below > pane.clientHeight * .8) pane.scrollTop += below - pane.clientHeight * .4;
}

// ---- The report ----

function commandParagraph(run) {
    if (run.again) return html('p', {}, html('code', {}, run.again), run.program && !run.scenario && run.file && run.line > 0 && ` at ${run.file}:${run.line}`);
    return !run.driver && !run.program && paragraph('faint', 'To get the commands that repeat this run, give view your code with --impl.');
}

function showReport(run, ruleSays) {
    const report = (title, text, isOpen) => folded(title, text && renamed(run, text), isOpen);
    const clues = run.events.filter(event => event.kind === 'mark' || event.wrong && event.lane >= 0);
    put('clues', clues.length > 0 && html('h2', {}, 'Go to'), clues.slice(0, 4).map(event =>
        html('p', {class: 'wrong', 'data-event': event.id}, `${timeText(run, event.at)} `,
             event.kind === 'mark' ? 'where to look first' : sentence(run, event))));
    put('explanation', mainCode(run.code), run.passages?.flatMap(passageElements));
    put('report', paragraph('', !run.passages && mistakeText(run)), paragraph('', run.failed && run.what && renamed(run, run.what)),
        paragraph('', run.failed && ruleSays && 'The rule: ' + ruleSays),
        isPicture && run.seed && commandParagraph(run),
        paragraph('faint', leftOutText(run)),
        paragraph('faint', run.code_ran && `Code: ${run.code_ran}.`),
        paragraph('faint', run.events.some(event => event.order) && 'Executing the calls in the order #1, #2, … ' +
                  'explains the earlier results. No order also explains the call marked ✕.'),
        report(run.mistake ? 'Where the run ended' : 'In your code', placeOfEnd(run), true),
        report('Details of the failure', run.notes, true),
        report('Warnings, which may be the cause', run.failed && run.advice, true),
        report('What the threads were doing at the end', run.threads,
               !run.places && ['deadlock', 'livelock', 'timeout'].includes(run.verdict)),
        otherCode(run.code));
    requestAnimationFrame(revealMarkedLine);
}

// ---- Servers ----

function cell(run, {term, command}) {
    return html('span', {class: `cell ${termStyle(term)}`},
                commandName(run, command), ' ', html('small', {}, 't' + term));
}

// ---- The story, and the event at the cursor ----

function showStory(view) {
    const {run, told, cursor} = view, list = byId('events');
    const at = Math.max(search(told, cursor.id, event => event.id), 0);
    const first = Math.max(at - STORY_LINES, 0);
    put('story', told.slice(first, at + STORY_LINES).map(event =>
        html('li', {class: styleOf(view, event), 'data-event': event.id},
             html('time', {}, timeText(run, event.at)), sentence(run, event))));
    list.scrollTop = byId('story').children[at - first].offsetTop - list.clientHeight * .7;
}

function fieldValue(run, value) {
    if (!Array.isArray(value)) return [String(value)];
    const entries = value.slice(0, -1).filter(([, command]) => command >= 0);
    const more = value.at(-1) - entries.length;
    return [...entries.map(([term, command]) => cell(run, {term, command})),
            more ? ` ${more} not shown` : !entries.length && 'none'];
}

function fieldsLine(run, title, item) {
    return item && html('p', {}, html('b', {}, title), fieldsOf(run, item).flatMap(([name, value]) => [
        html('span', {class: 'faint'}, ` ${name}\xa0`), ...fieldValue(run, value)]));
}

// The steps with which a lost request would arrive; undefined: none are known.
function stepsThatDeliver(steps, message) {
    const {lane, to, sent} = message, step = steps[message.step - 1];
    const drop = steps.find(step => step.do === 'drop' && step.from === lane &&
        step.to === to && Math.abs(step.at_ns / 1000 - sent) < 30000);
    if (drop) return steps.filter(other => other !== drop);
    if (step?.server !== lane || step.at_ns || step.hold?.includes(to) ||
        !['elect', 'lead', 'submit', 'append', 'get'].includes(step.do)) return undefined;
    const key = step.do === 'elect' ? 'with' : 'reach', set = step[key] ?? [];
    if (set.includes(to)) return undefined;
    return steps.map(other => other === step ? {...step, [key]: [...set, to]} : other);
}

// Questions, each with the command that answers it.
function whatIfs(run, event) {
    if (!run.scenario) {
        return run.failed && !run.driver && run.shrink ? [['How can I shrink this run to a few steps?', run.shrink]] : [];
    }
    if (!run.program) return [];

    const {breaks, minimal, origin, steps, ...rest} = run.scenario;
    const step = steps[event.step - 1];
    return [
        ['What if this message arrived?',
         event.method && event.arrived === undefined && stepsThatDeliver(steps, event)],
        [`What if step ${event.step} did not happen?`,
         step && steps.filter(other => other !== step)],
    ].filter(([, steps]) => steps?.length).map(([question, steps]) => {
        const json = JSON.stringify({...rest, title: question, steps},
                                    (key, value) => key === 'note' ? undefined : value);
        return [question, `printf %s ${shellWord(json)} >what-if.json && ` +
                commandLine(run, 'run', 'what-if.json')];
    });
}

function showDetail({run, cursor}) {
    const message = cursor.message ?? cursor;
    const effects = message.method ? effectsOf(run, message) : [];
    put('detail',
        fieldsLine(run, message.method, message.request), fieldsLine(run, 'Reply', message.reply),
        effects.map(event => html('p', {'data-event': event.id}, 'Then ', sentence(run, event))),
        whatIfs(run, cursor).map(([question, command]) =>
            html('details', {}, html('summary', {}, question), html('code', {}, command))));
}
