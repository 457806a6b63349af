// logs.js - a row for each server, with its role and its log.
/* global html, update, byId, termStyle, commandName, knownLog, peersOf, hasEnded, votedFor, whyNoSteps */
/* exported showLogs, fitLogs */

const HEADING_EM = 12, ENTRY_EM = 2.75; // as in play.css

let logColumns = 6;

// Measuring forces a layout, so it is done only when the window changes.
function fitLogs() {
    const table = byId('servers'), em = parseFloat(getComputedStyle(table).fontSize);
    logColumns = Math.max(Math.floor((table.clientWidth / em - HEADING_EM) / ENTRY_EM), 3);
}

function entryCell(run, state, index, entry, disputed) {
    const isCommitted = index <= Math.max(state.commit, state.applied?.index ?? 0);
    if (!entry) {
        return index <= state.save?.snapshot ? html('td', {class: 'covered', title: 'in the snapshot'}, 'snap')
            : html('td', {class: 'free'});
    }
    const name = commandName(run, entry.command);
    return html('td', {
        class: `entry ${termStyle(entry.term)}${isCommitted ? ' committed' : ''}${index === disputed ? ' wrong' : ''}`,
        title: `${name}, of term ${entry.term}; this server ${isCommitted ? 'knows' : 'does not know'} it to be committed`},
        name, ' ', html('small', {}, `t${entry.term}`));
}

function serverHeading(moment, server) {
    const {role, term, commit, paused} = moment.states[server];
    const vote = role === 'follower' ? votedFor(moment, server) : undefined;
    const details = [commit >= 0 && `commit ${commit}`, vote !== undefined && `voted for ${vote}`, paused && 'paused'];
    return html('th', {'data-server': server}, html('span', {class: `who ${termStyle(role === 'down' ? 0 : term)}`}, `${server}`),
        html('span', {class: 'state'}, html('b', {}, role === 'down' ? role : `${role}, term ${term}`), ' ',
             html('small', {}, details.filter(Boolean).join(', '))));
}

function showLogs(moment) {
    const {run, states, at, selected} = moment;
    // Indexes mean something within one group only.
    const peers = peersOf(run, selected);
    const logs = states.map((state, server) => peers.includes(server) ? knownLog(run, server, state, at) : []);
    const disputed = hasEnded() && run.events.find(event => event.wrong && event.index)?.index;
    const longest = Math.max(...logs.map(log => log.at(-1)?.index ?? 0), ...states.map(({save}) => save?.snapshot ?? 0));
    const first = Math.max(Math.min(longest, disputed ? disputed + 1 : longest) - logColumns, 0) + 1;
    const indexes = Array.from({length: logColumns}, (_, i) => first + i);
    const isApplied = !run.hasLogs && !run.variables?.log && logs.some(log => log.length);
    update('logsTitle', isApplied ? 'Applied commands' : run.hasLogs ? 'Saved logs' : 'Logs');
    update('servers', html('table', {},
        html('tr', {}, html('th', {}), indexes.map(index => html('th', {}, `${index}`))),
        states.map((state, server) => html('tr', {
            class: `${state.role}${server === selected && !whyNoSteps() ? ' selected' : ''}`},
            serverHeading(moment, server), indexes.map(index =>
                entryCell(run, state, index, logs[server].findLast(entry => entry.index === index), disputed))))));
}
