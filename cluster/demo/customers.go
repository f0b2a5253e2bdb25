package demo

import "slices"

// A customer is a fictional tenant of the kept cluster, in addition to the quickstart's.
type customer struct {
	Name, Company, Address, Reference string

	Contract []string // Fields of the BillingAccount's spec. YYYY is the billed year.
	Plans    []plan
}

// A plan is a Subscription that is named like its Offering, and the workloads that it pays for.
type plan struct {
	Namespace, Offering string
	Parent              string // A plan in the namespace that is named like the customer.
	From, Until         int    // Days since the start of the billed month. An Until of 0 is no end.
	Budget              int    // EUR a month.

	workloads []workload
}

// Sources returns the namespaces of the plan's workloads.
func (p plan) Sources() []string {
	var namespaces []string
	for _, w := range p.workloads {
		namespaces = append(namespaces, p.Namespace+w.suffix)
	}
	return slices.Compact(namespaces)
}

// Namespaces returns the namespaces of the customer's plans and workloads.
func (c customer) Namespaces() []string {
	var namespaces []string
	for _, p := range c.Plans {
		namespaces = append(append(namespaces, p.Namespace), p.Sources()...)
	}
	slices.Sort(namespaces)
	return slices.Compact(namespaces)
}

// The Offerings in manifests/offerings.yaml.
const (
	onDemand = "on-demand"
	team     = "team"
	business = "business"
	gpuLab   = "gpu-lab"
	support  = "support"
)

// unbilled has workloads that no Subscription selects.
var unbilled = plan{Namespace: "sandbox", workloads: []workload{service("prototype", 1.5), database("scratch", 0.5, 200)}}

// pooled has the workloads that a SharedCost divides.
var pooled = plan{Namespace: "observability", workloads: []workload{database("prometheus", 3, 500), service("log-shipper", 1)}}

var customers = []customer{
	{
		Name: "atlas", Company: "Atlas Example Logistics Ltd", Address: "12 Sample Quay, Bristol BS1 0XX, United Kingdom", Reference: "PO-20931",
		Contract: []string{
			`discounts: [{id: framework, percent: "12"}]`,
			`surcharges: [{id: on-call, displayName: On-call service, percent: "5", minimum: "50.00", from: YYYY-01}]`,
			`budget: {amount: "2400.00", currency: EUR, thresholds: [50, 80, 100]}`,
		},
		Plans: []plan{
			{Namespace: "atlas", Offering: business, workloads: []workload{service("tracking", 12), database("shipments", 5, 800), nightly("route-planner", 24)}},
			{Namespace: "atlas", Offering: support, Parent: business},
			{Namespace: "atlas-staging", Offering: onDemand, workloads: []workload{service("tracking", 2)}},
		},
	},
	{
		Name: "aigaio", Company: "Αιγαίο Παράδειγμα Α.Ε.", Address: "Οδός Παραδείγματος 8, 105 57 Αθήνα, Ελλάδα",
		Contract: []string{`credits: [{id: prepaid, amount: "400.00", currency: EUR, from: YYYY-01, until: YYYY-06}]`},
		Plans:    []plan{{Namespace: "aigaio", Offering: team, workloads: []workload{service("bookings", 4), database("timetable", 1, 120)}}},
	},
	{
		Name: "boreal", Company: "Boreal Exempel AB", Address: "Exempelvägen 3, 411 01 Göteborg, Sweden", Reference: "CC-7140",
		Contract: []string{`credits: [{id: research-grant, amount: "500.00", currency: EUR, meters: [gpuHour], from: YYYY-01}]`, `budget: {amount: "2000.00", currency: EUR, thresholds: [80, 100]}`},
		Plans:    []plan{{Namespace: "boreal", Offering: gpuLab, workloads: []workload{training("weather-model", 2), database("observations", 2, 1500)}}},
	},
	{
		Name: "brasserie", Company: "Brasserie Modèle & Cie SARL", Address: "4 allée de l’Échantillon, 69001 Lyon, France",
		Contract: []string{`minimum: {amount: "250.00", currency: EUR, from: YYYY-01}`},
		Plans:    []plan{{Namespace: "brasserie", Offering: team, workloads: []workload{service("shop", 1)}}},
	},
	{
		Name: "cedar", Company: "Cedar Sample Insurance plc", Address: "1 Specimen Square, Dublin 2, Ireland", Reference: "PO-88412",
		Contract: []string{`discounts: [{id: committed-cpu, percent: "15", meters: [cpuHour]}]`},
		Plans: []plan{
			{Namespace: "cedar", Offering: business, workloads: []workload{
				service("claims", 8), database("policies", 4, 600), nightly("risk-model", 16).in("-analytics"), service("claims", 1.5).in("-staging"),
			}},
			{Namespace: "cedar", Offering: support, Parent: business},
		},
	},
	{
		Name: "dunav", Company: "Дунав Пример ЕООД", Address: "ул. Примерна 15, 1000 София, България",
		Contract: []string{`discounts: [{id: welcome, percent: "20", from: YYYY-01, until: YYYY-01}]`},
		Plans:    []plan{{Namespace: "dunav", Offering: team, workloads: []workload{service("portal", 5), database("orders", 2, 200)}}},
	},
	{
		Name: "ember", Company: "Ember Placeholder Games Ltd", Address: "7 Sample Lane, Leeds LS1 0XX, United Kingdom",
		Contract: []string{`budget: {amount: "700.00", currency: EUR, thresholds: [80, 100]}`},
		Plans: []plan{{Namespace: "ember", Offering: onDemand, Budget: 700, workloads: []workload{
			service("matchmaking", 6), database("players", 2, 250), service("season-launch", 28).from(38),
		}}},
	},
	{
		Name: "fjord", Company: "Fjord Eksempel Sjømat AS", Address: "Prøveveien 22, 6002 Ålesund, Norway", Reference: "PO-1187",
		Plans: []plan{{Namespace: "fjord", Offering: team, Budget: 400, workloads: []workload{service("auction", 3), database("catches", 1, 300)}}},
	},
	{
		Name: "granite", Company: "Granite Specimen Bank AG", Address: "Musterplatz 5, 8001 Zürich, Switzerland", Reference: "PO-55020",
		Contract: []string{`discounts: [{id: framework, percent: "8"}]`, `credits: [{id: migration-fund, amount: "300.00", currency: EUR, from: YYYY-02, until: YYYY-12}]`},
		Plans: []plan{
			{Namespace: "granite", Offering: business, workloads: []workload{service("gateway", 10), database("accounts", 6, 1200), nightly("settlement", 20)}},
			{Namespace: "granite", Offering: support, Parent: business},
			{Namespace: "granite-test", Offering: onDemand, Budget: 150, workloads: []workload{service("gateway", 2), database("accounts", 1, 100)}},
		},
	},
	{
		Name: "helix", Company: "Helix Voorbeeld Biotech B.V.", Address: "Voorbeeldstraat 40, 2311 XX Leiden, Netherlands", Reference: "CC-3302",
		Contract: []string{`discounts: [{id: academic, percent: "25", meters: [gpuHour]}]`},
		Plans:    []plan{{Namespace: "helix", Offering: gpuLab, workloads: []workload{training("protein-folding", 1), nightly("sequencing", 12)}}},
	},
	{
		Name: "ceramica", Company: "Cerámicas Ejemplo Ibérica S.L.", Address: "Calle del Ejemplo 9, 15001 A Coruña, Spain",
		Plans: []plan{
			{Namespace: "ceramica", Offering: team, Until: 31, workloads: []workload{service("catalog", 5), database("stock", 2, 150)}},
			{Namespace: "ceramica", Offering: business, From: 31, workloads: []workload{service("catalog", 7), database("stock", 2, 150)}},
		},
	},
	{
		Name: "juniper", Company: "Juniper Sample Media Ltd", Address: "30 Placeholder Row, Cardiff CF10 0XX, United Kingdom",
		Contract: []string{`budget: {amount: "1200.00", currency: EUR}`},
		Plans: []plan{{Namespace: "juniper", Offering: business, workloads: []workload{
			service("streaming", 9), nightly("transcoder", 18).in("-studio"), database("archive", 1, 2000).in("-studio"),
		}}},
	},
	{
		Name: "kivi", Company: "Kivi Esimerkki Oy", Address: "Mallikatu 2, 40100 Jyväskylä, Finland",
		Contract: []string{`credits: [{id: starter, amount: "100.00", currency: EUR, from: YYYY-01, until: YYYY-03}]`},
		Plans:    []plan{{Namespace: "kivi", Offering: team, From: 11, workloads: []workload{service("app", 3), database("users", 1, 50)}}},
	},
	{
		Name: "lumen", Company: "Lumen Esempio Energia S.p.A.", Address: "Via dell’Esempio 18, 47121 Forlì, Italy", Reference: "PO-6604",
		Plans: []plan{{Namespace: "lumen", Offering: business, workloads: []workload{service("metering", 6), database("readings", 3, 900)}}},
	},
	{
		Name: "mueller", Company: "Müller Muster Maschinenbau GmbH", Address: "Musterstraße 27, 50667 Köln, Germany", Reference: "4500018233",
		Contract: []string{`minimum: {amount: "500.00", currency: EUR, from: YYYY-01}`},
		Plans: []plan{
			{Namespace: "mueller", Offering: team, workloads: []workload{service("dealer-portal", 2), database("parts", 1, 100)}},
			{Namespace: "mueller", Offering: support, Parent: team},
		},
	},
	{
		Name: "nimbus", Company: "Nimbus Exemplo Viagens Lda.", Address: "Praça do Exemplo 6, 7000-001 Évora, Portugal",
		Plans: []plan{{Namespace: "nimbus", Offering: team, Until: 40, workloads: []workload{service("search", 4)}}},
	},
	{
		Name: "odra", Company: "Odra Przykład Sp. z o.o.", Address: "ul. Przykładowa 11, 90-001 Łódź, Poland",
		Plans: []plan{{Namespace: "odra", Offering: onDemand, Budget: 300, workloads: []workload{service("storefront", 3), nightly("price-import", 6)}}},
	},
	{
		Name: "svitanok", Company: "ТОВ «Світанок Приклад»", Address: "вул. Зразкова 4, 79000 Львів, Україна",
		Contract: []string{`discounts: [{id: partner, percent: "10"}]`},
		Plans:    []plan{{Namespace: "svitanok", Offering: team, workloads: []workload{service("courses", 4), service("courses", 1).in("-preview")}}},
	},
	{
		Name: "vltava", Company: "Vltava Příklad s.r.o.", Address: "Vzorová 14, 370 01 České Budějovice, Czechia",
		Plans: []plan{{Namespace: "vltava", Offering: onDemand, workloads: []workload{service("tickets", 2), database("events", 1, 80)}}},
	},
}
