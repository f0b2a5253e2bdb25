// The responses that the page reads. See docs/reference/billing-api.md.

/** Micros by currency, as integer strings, without zeros. */
type Sums = Record<string, string>;

/** Values by grouping key, such as {tenant: "acme"}. */
type Keys = Record<string, string>;

/** A response lists the custom meters that it names in customMeters. */
interface CustomMeter {
  name: string;
  displayName?: string;
  unit: string;
}

/** RFC 3339 times. The end is exclusive. */
interface Interval {
  from: string;
  to: string;
}

interface Month {
  month: string;
  closed: boolean;
  coverage: 'charged' | 'noCharges' | 'dropped';
}

interface Summary extends Interval {
  cluster: string;
  closed?: boolean;
  accrued?: boolean;
  months?: Month[];
  total: Sums;
  provisional: Sums;
  forecast?: Sums;
  estimated?: Sums;
  idlePending?: boolean;
  contractsPending?: boolean;
  platformPending?: boolean;
  customers?: { account: string; name?: string; budget?: Budget }[];
}

interface Bill extends Summary {
  items: BillItem[];
  accounts?: AccountItem[];
}

/** One step of a BillingAccount's contract. The items do not include it. */
interface AccountItem {
  account: string;
  kind: string;
  termId?: string;
  total: Sums;
  forecast?: Sums;
}

interface BillItem {
  uid: string;
  namespace: string;
  name: string;
  offering: string;
  parentUid: string | null;
  depth: number;
  state: string;
  own: Sums;
  subtree: Sums;
  forecast?: Sums;
  subtreeForecast?: Sums;
  budget?: Budget | null;
}

interface Budget {
  amountMicros: string;
  currency: string;
  actualMicros: string;
  forecastMicros: string;
  state: string;
  otherCurrencies: string[];
}

interface Groups extends Summary {
  items: Group[];
  names: Record<string, string>;
}

interface Group {
  keys: Keys;
  total: Sums;
  forecast?: Sums;
}

interface Change {
  before: Sums;
  after: Sums;
  delta: Sums;
}

interface Diff extends Change {
  items: (Change & { keys: Keys })[];
  names: Record<string, string>;
  periods?: { before: Interval; after: Interval };
}

/** Null is unknown, and an empty Sums is zero. */
interface MarginFigures {
  revenue: Sums;
  cost: Sums | null;
  unbilled: Sums | null;
  idle: Sums | null;
  cloud?: Sums;
  cloudUnbilled?: Sums;
  margin: Sums | null;
  marginPercent?: string;
  hours: number;
  hoursWithoutCost: number;
  hoursWithoutIdle: number;
  hoursWithoutRevenue: number;
}

interface Margins {
  clusterBills?: { month: string; cost: Sums; counted: boolean }[];
  prepaid?: Sums;
  total: MarginFigures;
  items: (MarginFigures & { keys: Keys })[];
  provisional: Sums;
  gaps: (Interval & { reason: string; message: string })[];
}

interface StatementList {
  statements: Statement[];
  lastClosed: string | null;
}

interface Statement {
  number: string;
  period: string;
  closedAt: string;
  issuer: string;
  namespace: string;
  issuerDetails?: { address?: string[]; email?: string; taxId?: string };
  tenant?: string;
  steps?: { description: string; amount: string; subtotal: string }[];
  credits?: { id: string; grantedMicros: string; leftMicros: string; expiredMicros?: string; until?: string; recurring?: boolean }[];
  account?: string;
  billTo?: { name?: string; address?: string[]; reference?: string; costCenter?: string; email?: string[] };
  currency: string;
  exactMicros: string;
  total: string;
  lines: StatementLine[];
}

interface StatementLine {
  line: number;
  name: string;
  uid: string;
  period: string;
  kind: string;
  meter: string | null;
  class?: string;
  adjustmentId: string | null;
  termId?: string;
  namespace?: string;
  offering: string;
  exactMicros: string;
  amount: string;
  description?: string;
  unit?: string;
  notes?: string[];
  prices?: LinePrice[];
}

interface LinePrice extends Interval {
  quantity: string;
  unitPrice: string | null;
}

interface Explanation {
  uid: string;
  namespace: string;
  name: string;
  activatedAt: string | null;
  deactivatedAt: string | null;
  total: Sums;
  provisional: Sums;
  meters: Record<string, Sums>;
  incompleteHours: { from: string; to: string; meter?: string; message: string }[];
  unmatchedSources: string[];
  charges: Charge[];
  idleShares: IdleShare[];
  terms?: MonthlyTerms[];
  termsEstimated?: boolean;
  cloudCosts?: CloudCost[];
  sharedCosts?: SharedCost[];
  platformEstimated?: boolean;
}

interface CloudCost {
  namespace: string;
  service: string;
  currency: string;
  amountMicros: string;
  costMicros?: string;
}

interface SharedCost {
  name: string;
  displayName?: string;
  currency: string;
  amountMicros: string;
  division?: Division;
}

interface Division {
  poolMicros: string;
  split: string;
  meter?: string;
  weight: string;
  totalWeight: string;
  subscriptions: number;
}

interface MonthlyTerms {
  meter: string;
  class?: string;
  currency: string;
  offering: string;
  pool: Pool | null;
  own?: Share;
}

interface Share {
  chargedMicros: string;
  differenceMicros: string;
}

interface Pool extends Share {
  subscriptions: number;
  subscription?: string;
  quantity: string;
  roundUpTo: string;
  rounded: string;
  included: string;
  billable: string;
  weighted: string;
  monthHours?: number;
}

interface AccountExplanation {
  account: string;
  estimated: boolean;
  terms: MonthlyTerms[];
  steps: Step[];
  total: Sums;
  billed: Sums;
}

interface Step {
  kind: string;
  meter?: string;
  class?: string;
  termId?: string;
  displayName?: string;
  currency: string;
  amountMicros: string;
  subtotalMicros: string;
  percent?: string;
  baseMicros?: string;
  minimumMicros?: string;
  availableMicros?: string;
  leftMicros?: string;
  expires?: boolean;
}

interface IdleShare {
  meter: string;
  quantity: string;
  currency: string;
  amountMicros: string;
  cluster?: { idleMicros: string; measured: string; billed: string };
}

interface Charge {
  hour: string;
  meter: string;
  class?: string;
  quantity: string;
  unitPriceMicros: string | null;
  unitPrice?: string;
  currency: string | null;
  amount: Sums;
  final: boolean;
  steps: { offering: string; reproduced: boolean; fee: Fee | null; usage: Usage | null } | null;
}

interface Fee {
  period: string;
  alignment: string;
  proratedSeconds: number;
  periodSeconds?: number;
  closingSeconds?: number;
  minPeriods?: number;
  closeOut: boolean;
}

interface Usage {
  basis: string;
  margin?: { absoluteMicros: string | null; factorMilli: number | null };
  cluster?: { measured: string; unclaimed: string; unrated: string };
  custom?: { type: string; rate?: string; monthHours?: number };
  allocationCount: number;
  allocations: Allocation[];
}

interface Allocation {
  workload: string | null;
  billableSeconds: number;
  quantity: string;
  used?: string;
  requested?: string;
  rateMicros?: string;
  unitPriceMicros: string | null;
  currency: string | null;
  amountMicros: string;
}

/** What an element can contain. Strings become text nodes, and empty values are skipped. */
type Content = Node | string | false | null | undefined | Content[];

/** Query or URL parameters. Those that are undefined are left out. */
type Query = Record<string, string | undefined>;

interface View {
  title: string;
  subtitle?: string;
  controls?: Content;
  body: Content;
}

/** The server generates this module from the table of built-in meters. */
declare module '*/meters.js' {
  export const METERS: Map<string, { name: string; unit: string }>;
}

declare module '*/kinds.js' {
  export const KINDS: Map<string, { name: string; contractual: boolean }>;
}
