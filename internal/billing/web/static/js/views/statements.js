// The statements of a closed month, the drafts of one that has ended, and one statement as a document.

import { context, getFile, getStatements } from '../api.js';
import { h } from '../dom.js';
import { amount, figure, measure, price } from '../figures.js';
import { account, link, month, namespace, pageLink, param } from '../location.js';
import { currencies, micros, minus, parse, rounded, sum, unitPrice } from '../money.js';
import { isContractual, sourceOf } from '../names.js';
import { DAY, MONTH, addMonths, periodName, rangeOf } from '../periods.js';
import { table } from '../table.js';
import { card, cardTitle, deferred, download, empty, facts, notice } from '../widgets.js';

const RECENT = 6;

/** @param {Statement} s */
const addressee = (s) => s.billTo?.name || s.account || s.namespace;

/** @param {Statement} s */
const totalOf = (s) => ({ [s.currency]: String(parse(s.total)) });

/** @param {Statement} s */
const open = (s) => link('statement', { period: s.period, number: s.number });

/** @param {string} text @param {string} format @param {{number: string} | {period: string}} query @param {string} [label] */
const file = (text, format, query, label) =>
  download(text, async () => [`${'number' in query ? query.number : `statements-${query.period}`}.${format}`, await getFile('statements', { ...query, format })], label);

/** @typedef {import('../table.js').Column<Statement>} Column */

/** @type {Column} */
const pdfColumn = { title: 'File', kind: 'number action wide', cell: ({ number }) => file('PDF', 'pdf', { number }, `PDF of ${number}`) };

/** @returns {View} */
export const statementsView = () => ({ title: 'Statements', body: deferred(() => list(month())) });

/** @returns {View} */
export function statementView() {
  const number = param('number');
  if (!number) return statementsView();
  return {
    title: `Statement ${number}`,
    controls: [h('a', { href: link('statements') }, 'All statements'), file('Download PDF', 'pdf', { number }), file('Download CSV', 'csv', { number })],
    body: deferred(async () => paper((await getStatements({ number })).statements[0])),
  };
}

/** Lists the statements of a month, its drafts if it has ended and is open, or else the statements of the last closed one. @param {string} period @returns {Promise<Content>} */
async function list(period) {
  const { statements, lastClosed } = await getStatements({ period, lines: 'false' });
  const ended = addMonths(context.now.slice(0, MONTH), -1);
  if (period > (lastClosed ?? '') && period <= ended) return drafts(period);
  const draftLink = ended > (lastClosed ?? '') && [' ', h('a', { href: link('statements', { period: ended }) }, `Show the drafts of ${periodName(ended)}`)];
  if (!lastClosed) return card(empty('No month is closed', 'Statements are issued when a month is closed.', draftLink));
  if (period > lastClosed) {
    return [notice(`${periodName(period)} is not closed. These are the statements of ${periodName(lastClosed)}, the last closed month.`, draftLink), await list(lastClosed)];
  }
  if (!statements.length) {
    return card(empty(`No statements for ${periodName(period)}`,
      account() ? 'The month is closed, and none was issued to this account.' : 'The month is closed, and none was issued here. A namespace of an account is on the statement of that account.'));
  }
  const [exact, rounding] = roundingOf(statements);
  return card(table({
    rows: statements,
    sort: 'Number',
    tools: [file('Download all as PDF', 'pdf', { period }), file('Download all as CSV', 'csv', { period })],
    columns: [
      { title: 'Number', text: (s) => s.number, cell: (s) => h('a', { href: open(s) }, s.number), total: 'Total' },
      { title: 'Billed to', text: (s) => `${addressee(s)} ${s.account ?? ''}`, cell: addressee },
      { title: 'Month', kind: 'wide', cell: (s) => periodName(s.period) },
      { title: 'Issued', kind: 'wide', cell: (s) => periodName(s.closedAt.slice(0, DAY)) },
      { title: 'Total', kind: 'number', sums: totalOf, cell: (s) => figure(totalOf(s), open(s)), total: figure(sum(statements.map(totalOf))) },
      pdfColumn,
    ],
  }), currencies(rounding).length > 0 &&
    h('p', { class: 'muted' }, 'Before rounding, they total ', figure(exact), '. Each is rounded separately, which makes a difference of ', signed(rounding), '.'));
}

/** Lists what closing a month would issue now. A row leads to the drafts of its customer alone. @param {string} period */
async function drafts(period) {
  const query = { period, draft: 'true' };
  const { statements } = await getStatements({ ...query, lines: 'false' });
  if (!statements.length) return card(empty(`No drafts for ${periodName(period)}`, 'The month is not closed, and would have no statement here so far.'));
  const only = (/** @type {Statement} */ s) => link('statements', s.account ? { account: s.account } : { ns: s.namespace });
  return [
    notice(`${periodName(period)} is not closed. These are drafts: they have only final charges, and can change until the close.`),
    card(table({
      rows: statements,
      sort: 'Billed to',
      tools: download('Download drafts as PDF', async () => [`drafts-${period}.pdf`, await getFile('statements', { ...query, format: 'pdf' })]),
      columns: [
        { title: 'Billed to', text: (s) => `${addressee(s)} ${s.account ?? ''}`, cell: (s) => h('a', { href: only(s) }, addressee(s)), total: 'Total' },
        { title: 'Draft total', kind: 'number', sums: totalOf, cell: (s) => figure(totalOf(s)), total: figure(sum(statements.map(totalOf))) },
      ],
    })),
  ];
}

/** @param {Sums} sums */
const signed = (sums) => figure(sums, undefined, { signed: true });

/** Returns the total before rounding, and what rounding adds to it. @param {Statement[]} statements */
function roundingOf(statements) {
  const exact = asShown(sum(statements.map((s) => ({ [s.currency]: s.exactMicros }))));
  return [exact, minus(sum(statements.map(totalOf)), exact)];
}

/** Lists the latest statements of an account or of some namespaces. It hides itself from a caller who may not read them. */
export function recentStatements() {
  const element = card(cardTitle('Statements'), deferred(async () => {
    const { statements } = await getStatements({ lines: 'false' }).catch((error) => {
      element.hidden = error.status === 403;
      throw error;
    });
    return !statements.length ? h('p', { class: 'muted' }, 'None has been issued here.') : table({
      rows: statements.toSorted((a, b) => b.period.localeCompare(a.period)).slice(0, RECENT),
      plain: true,
      columns: [
        { title: 'Month', cell: (s) => periodName(s.period) },
        { title: 'Number', cell: (s) => h('a', { href: open(s) }, s.number) },
        { title: 'Billed to', kind: 'wide', cell: addressee },
        { title: 'Total', kind: 'number', cell: (s) => figure(totalOf(s), open(s)) },
        pdfColumn,
      ],
    });
  }));
  return element;
}

/** Says why the statements of a closed month differ from its bill. @param {Summary} bill @param {string} period */
export const reconciliation = (bill, period) => deferred(async () => {
  // The caller may be allowed to read bills but not statements.
  const { statements } = await getStatements({ period, lines: 'false' }).catch(() => ({ statements: undefined }));
  const closed = `${periodName(period)} is closed.`;
  if (!statements) return notice(closed);
  const billed = sum(statements.map(totalOf));
  const [exact, rounding] = roundingOf(statements);
  const moved = minus(exact, asShown(bill.total));
  const elsewhere = (context.namespaces || namespace()) && !account() ? ', or to an account' : '';
  return h('p', { class: 'notice calm' }, closed,
    currencies(billed).length > 0 && [' Its ', h('a', { href: link('statements') }, 'statements'), ' total ', figure(billed), '.'],
    currencies(rounding).length > 0 && [' Each is rounded separately, which makes a difference of ', signed(rounding), '.'],
    currencies(moved).length > 0 && [` Amounts billed in another month or currency${elsewhere}, such as late charges, make a difference of `, signed(moved), '.']);
});

/** Rounds like a figure, so that the differences add up on the page. @param {Sums} sums */
const asShown = (sums) => sum(currencies(sums).map((c) => ({ [c]: String(parse(rounded(micros(sums, c), c))) })));

/** @param {(string | false | undefined)[]} lines */
const smallLines = (lines) => lines.map((text) => text && h('small', {}, text));

/** @param {Statement} s */
function paper(s) {
  const [to, from] = [s.billTo ?? {}, s.issuerDetails ?? {}];
  const steps = s.steps ?? [];
  return h('article', { class: 'card stack paper' },
    h('div', { class: 'row spread top' },
      h('h2', {}, 'Statement'),
      h('div', { class: 'issuer' }, h('strong', {}, s.issuer), smallLines([...(from.address ?? []), from.email, from.taxId && `Tax ID ${from.taxId}`]))),
    facts({
      'Billed to': [addressee(s), smallLines([...(to.address ?? []), ...(to.email ?? [])])],
      Account: to.name && s.account && h('a', { href: pageLink({ account: s.account }) }, s.account),
      Tenant: s.tenant !== s.namespace && s.tenant,
      Reference: to.reference,
      'Cost center': to.costCenter,
      Number: s.number,
      Period: periodName(s.period),
      Issued: periodName(s.closedAt.slice(0, DAY)),
      Total: amount(s.total, s.currency),
    }),
    lines(s),
    steps.length > 1 && table({
      rows: steps,
      plain: true,
      columns: [
        { title: 'Summary', cell: (step) => step.description },
        { title: 'Amount', kind: 'number', cell: (step) => amount(step.amount, s.currency) },
        { title: 'Subtotal', kind: 'number', cell: (step) => amount(step.subtotal, s.currency) },
      ],
    }),
    !!s.credits?.length && table({
      rows: s.credits,
      plain: true,
      columns: [
        { title: 'Prepaid credit', cell: (c) => [c.id, c.recurring && h('small', {}, 'Each month'), c.until && h('small', {}, `Until ${periodName(c.until)}`)] },
        { title: 'Granted', kind: 'number', cell: (c) => figure({ [s.currency]: c.grantedMicros }) },
        s.credits.some((c) => c.expiredMicros) && { title: 'Expired', kind: 'number', cell: (c) => figure({ [s.currency]: c.expiredMicros ?? '0' }) },
        { title: 'Left', kind: 'number', cell: (c) => figure({ [s.currency]: c.leftMicros }) },
      ],
    }),
    h('p', { class: 'muted' }, 'The total is rounded once, and the lines are rounded to add up to it. No tax is calculated. Periods are in UTC.'));
}

/** @param {Statement} s */
function lines(s) {
  const explain = (/** @type {StatementLine} */ line) => {
    if (line.kind === 'cloud' || line.kind === 'shared') return link('explain', { subscription: line.uid, period: line.period });
    if (s.account && isContractual(line.kind)) return link('settlement', { account: s.account, period: line.period });
    return link('explain', line.kind === 'charge' || line.kind === 'terms'
      ? { subscription: line.uid, period: line.period, meter: sourceOf(line) || undefined }
      : { subscription: line.uid, period: s.period, adjustments: 'true' });
  };
  /** Shows one row per unit price. @param {(price: LinePrice, line: StatementLine) => Content} show */
  const perPrice = (show) => (/** @type {StatementLine} */ line) => line.prices?.map((p) => h('div', {}, show(p, line)));
  const priced = s.lines.some((line) => line.prices?.length);
  return table({
    rows: s.lines,
    plain: true,
    columns: [
      { title: 'Line', kind: 'number wide', cell: (line) => String(line.line) },
      {
        title: 'Item', total: 'Total',
        cell: (line) => [
          h('span', {}, line.description),
          smallLines([[line.namespace ? `${line.namespace}/${line.name}` : line.name, line.offering].filter(Boolean).join(' · '), ...(line.notes ?? [])]),
          line.prices?.map((p) => h('small', { class: 'narrow' }, measure(p.quantity, line.unit), p.unitPrice && ` at ${unitPrice(p.unitPrice, s.currency)}`)),
        ],
      },
      { title: 'Service dates', kind: 'dates wide', cell: (line) => perPrice((p) => periodName(rangeOf(p)))(line) ?? periodName(line.period) },
      priced && { title: 'Quantity', kind: 'number wide', cell: (line) => line.prices && [perPrice((p) => measure(p.quantity))(line), h('small', {}, line.unit)] },
      priced && { title: 'Unit price', kind: 'number wide', cell: perPrice((p) => (p.unitPrice ? price(p.unitPrice, s.currency) : '–')) },
      { title: 'Amount', kind: 'number', cell: (line) => h('a', { class: 'figure', href: explain(line) }, amount(line.amount, s.currency)), total: amount(s.total, s.currency) },
    ],
  });
}
