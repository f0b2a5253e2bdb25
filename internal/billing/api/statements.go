package api

import (
	"context"
	"fmt"
	"net/http"

	"github.com/provider-finops/provider-finops/internal/billing/pdf"
	"github.com/provider-finops/provider-finops/internal/billing/statements"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/statement"
)

func parseStatements(p *parameters) responder {
	f := statements.Filter{Number: optional(p, "number", "", parseNumber), Month: optional(p, "period", 0, p.parseMonth)}
	source := Database.Statements
	name := "statements"
	draft := p.isTrue("draft")
	if draft {
		source = Database.Drafts
		name = "drafts"
		f.Provisional = p.isTrue("include-provisional")
		if p.values.Has("number") || !p.values.Has("period") {
			p.reject("draft", `a draft has no "number", and needs "period"`)
		}
	}
	switch optional(p, "format", "json", oneOf("json", "csv", "pdf")) {
	case "csv":
		if draft {
			p.reject("format", "drafts are json or pdf")
		}
		return respondFile(source, f, name, writeStatementCSV)
	case "pdf":
		if !p.values.Has("number") && !p.values.Has("period") {
			p.reject("format", `pdf needs "number" or "period"`)
		}
		return respondFile(source, f, name, writeStatementPDF)
	}
	f.WithoutLines = optional(p, "lines", "true", oneOf("true", "false")) == "false"
	return respondJSON(func(ctx context.Context, from Database) (any, error) {
		list, err := source(from, ctx, f)
		if err != nil {
			return nil, err
		}
		meters := meterSet{}
		for i := range list.Statements {
			for j := range list.Statements[i].Lines {
				meters.add(string(list.Statements[i].Lines[j].Meter))
			}
		}
		described, err := meters.describe(ctx, from)
		if err != nil {
			return nil, err
		}
		return statementsBody{StatementList: list, meterDescriptions: described}, nil
	})
}

// A statementFile is a download, whose name has no extension yet.
type statementFile struct {
	name       string
	statements []statement.Statement
	warn       func(string)
}

// A statementSource is a method of Database that lists statements.
type statementSource func(Database, context.Context, statements.Filter) (StatementList, error)

func respondFile(source statementSource, f statements.Filter, name string, write func(context.Context, http.ResponseWriter, statementFile) error) responder {
	return func(ctx context.Context, from Database, w http.ResponseWriter) error {
		list, err := source(from, ctx, f)
		if err != nil {
			return err
		}
		file := statementFile{name: name, statements: list.Statements, warn: from.Warn}
		if f.Number != "" {
			file.name = pdf.BaseName(&list.Statements[0])
		} else if !f.Month.IsZero() {
			file.name += "-" + f.Month.String()
		}
		return write(ctx, w, file)
	}
}

func attach(w http.ResponseWriter, contentType, name string) {
	w.Header().Set("Content-Type", contentType)
	w.Header().Set("Content-Disposition", fmt.Sprintf(`attachment; filename="%s"`, name))
}

func writeStatementCSV(_ context.Context, w http.ResponseWriter, file statementFile) error {
	attach(w, "text/csv; charset=utf-8", file.name+".csv")
	return statements.WriteCSV(w, file.statements)
}

// largePDFPages need about 15 MB while they are written.
const largePDFPages = 200

// largePDF is full while the process writes a document with more than largePDFPages.
var largePDF = make(chan struct{}, 1)

// writeStatementPDF refuses the request only if no statement can be printed.
func writeStatementPDF(ctx context.Context, w http.ResponseWriter, file statementFile) error {
	const maxReported = 10 // Proxies limit the size of headers. The document names every one.
	if len(file.statements) == 0 {
		return Errorf(http.StatusNotFound, "there are no statements to print; is the month closed?")
	}
	var unprintable []bill.Blocker
	for i := range file.statements {
		if problems := pdf.Check(&file.statements[i]); len(problems) > 0 {
			unprintable = append(unprintable, bill.Blocker{Reason: statements.ReasonTextNotPrintable, Subject: problems[0].Statement, Message: problems[0].Error()})
		}
	}
	reported := unprintable[:min(len(unprintable), maxReported)]
	if len(unprintable) == len(file.statements) {
		return bill.Refuse(reported...)
	}
	plan, err := pdf.NewPlan(file.statements...)
	if err != nil {
		return err
	}
	if plan.Pages > largePDFPages {
		select {
		case largePDF <- struct{}{}:
			defer func() { <-largePDF }()
		case <-ctx.Done():
			return fmt.Errorf("another large PDF is still being written: %w", ctx.Err())
		}
	}
	for _, b := range reported {
		file.warn(b.Message)
	}
	attach(w, pdf.ContentType, file.name+".pdf")
	return plan.Write(w)
}
