// The statements of a closed month, and one statement as a printable document.

import { getStatements } from '../api.js';
import { h } from '../dom.js';
import { amount, figure } from '../figures.js';
import { account, link, month, param } from '../location.js';
import { parse, sum } from '../money.js';
import { CONTRACT_KINDS, capitalized, meterName, sourceOf, termName } from '../names.js';
import { DAY, periodName } from '../periods.js';
import { table } from '../table.js';
import { card, deferred, empty, facts, notice } from '../widgets.js';

/** Lines of other kinds show their kind and adjustment id. */
const KINDS = new Map([['charge', ''], ['idle', 'Idle share']]);

/** @param {Statement} s */
const addressee = (s) => (s.account ? `Account ${s.account}` : s.namespace);

/** @returns {View} */
export const statementsView = () => ({ title: 'Statements', body: deferred(() => list(month())) });

/** @returns {View} */
export function statementView() {
  const number = param('number');
  if (!number) return statementsView();
  return {
    title: `Statement ${number}`,
    controls: [h('a', { href: link('statements') }, 'All statements'), h('button', { class: 'primary', onclick: () => print() }, 'Print')],
    body: deferred(async () => paper((await getStatements({ number })).statements[0])),
  };
}

/** Lists the statements of a month or, if it is open, of the last closed one. @param {string} period @returns {Promise<Content>} */
async function list(period) {
  const { statements, lastClosed } = await getStatements({ period });
  if (!lastClosed) return card(empty('No month is closed', 'Statements are issued by ', h('code', {}, 'kubectl finops close'), '.'));
  if (period > lastClosed) return [notice(`${periodName(period)} is not closed. The last closed month is ${periodName(lastClosed)}.`), await list(lastClosed)];
  if (!statements.length) return card(empty(`No statements for ${periodName(period)}`, `The month is closed, and none was issued to ${account() ? 'this account' : 'these namespaces'}.`));

  const open = (/** @type {Statement} */ s) => link('statement', { period: s.period, number: s.number });
  const total = (/** @type {Statement} */ s) => ({ [s.currency]: String(parse(s.total)) });
  return card(table({
    rows: statements,
    sort: 'Number',
    columns: [
      { title: 'Number', text: (s) => s.number, cell: (s) => h('a', { href: open(s) }, s.number), total: 'Total' },
      { title: statements.some((s) => s.account) ? 'Billed to' : 'Namespace', text: addressee, cell: addressee },
      { title: 'Month', kind: 'wide', cell: (s) => periodName(s.period) },
      { title: 'Issued', kind: 'wide', cell: (s) => periodName(s.closedAt.slice(0, DAY)) },
      { title: 'Lines', kind: 'number wide', cell: (s) => String(s.lines.length) },
      { title: 'Total', kind: 'number', sums: total, cell: (s) => h('a', { class: 'figure', href: open(s) }, amount(s.total, s.currency)), total: figure(sum(statements.map(total))) },
    ],
  }));
}

/** Returns text such as "CPU" or "Credit outage-17, CPU (December 2026)". @param {StatementLine} line @param {Statement} statement */
function describe(line, statement) {
  const kind = CONTRACT_KINDS.has(line.kind) ? termName(line) : KINDS.get(line.kind) ?? [capitalized(line.kind), line.adjustmentId].filter(Boolean).join(' ');
  const text = [kind, line.meter && meterName(sourceOf(line))].filter(Boolean).join(', ');
  return line.period === statement.period ? text : `${text} (${periodName(line.period)})`;
}

/** @param {Statement} s */
function paper(s) {
  const explain = (/** @type {StatementLine} */ line) => {
    if (s.account && CONTRACT_KINDS.has(line.kind)) return link('settlement', { account: s.account, period: line.period });
    return link('explain', line.kind === 'charge' || line.kind === 'terms'
      ? { subscription: line.uid, period: line.period, meter: sourceOf(line) || undefined }
      : { subscription: line.uid, period: s.period, adjustments: 'true' });
  };
  const to = s.billTo ?? {};
  return h('article', { class: 'card stack paper' },
    h('div', { class: 'row spread' }, h('h2', {}, 'Statement'), h('strong', {}, s.issuer)),
    facts({
      'Billed to': [to.name || addressee(s), [s.namespaceUid, ...(to.address ?? []), ...(to.email ?? [])].map((text) => text && h('small', {}, text))],
      Account: to.name && s.account && h('a', { href: link('overview', { account: s.account }) }, s.account),
      Reference: to.reference,
      'Cost center': to.costCenter,
      Number: s.number,
      Period: periodName(s.period),
      Issued: periodName(s.closedAt.slice(0, DAY)),
      Total: amount(s.total, s.currency),
    }),
    table({
      rows: s.lines,
      plain: true,
      columns: [
        { title: 'Line', kind: 'number wide', cell: (line) => String(line.line) },
        { title: 'Subscription', cell: (line) => (line.namespace ? `${line.namespace}/${line.name}` : line.name), total: 'Total' },
        { title: 'Offering', kind: 'wide', cell: (line) => line.offering },
        { title: 'Item', cell: (line) => describe(line, s) },
        { title: 'Amount', kind: 'number', cell: (line) => h('a', { class: 'figure', href: explain(line) }, amount(line.amount, s.currency)), total: amount(s.total, s.currency) },
      ],
    }),
    h('p', { class: 'muted' }, 'The total is rounded once, and the lines are rounded to add up to it. No tax is calculated. Periods are in UTC.'));
}
