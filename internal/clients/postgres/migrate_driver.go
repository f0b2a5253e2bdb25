package postgres

import (
	"fmt"
	"io"
	"strings"

	"github.com/golang-migrate/migrate/v4/database"
	"github.com/jackc/pgx/v5"
)

// atomicDriver applies a migration and records its version in one transaction.
//
// golang-migrate uses three: set the dirty flag, run the file, clear the flag. A
// process killed in between leaves a flag that needs manual repair, although the
// schema is consistent. PostgreSQL runs a multi-statement query as one transaction,
// so this driver appends the version update to the file. After a crash the schema
// is at the old or the new version, and the next process resumes from there.
type atomicDriver struct {
	database.Driver

	next int
	ran  bool
}

// SetVersion defers the update to Run. It is called with dirty set before each
// migration, and with dirty unset after it.
func (a *atomicDriver) SetVersion(version int, dirty bool) error {
	if dirty {
		a.next = version
		a.ran = false
		return nil
	}
	if a.ran && version == a.next {
		return nil
	}
	return a.Driver.SetVersion(version, false)
}

// Run applies a migration and updates the version table.
func (a *atomicDriver) Run(file io.Reader) error {
	table := pgx.Identifier{versionTable}.Sanitize()
	setVersion := fmt.Sprintf("\n;\nDELETE FROM %s;\n", table)
	if a.next != database.NilVersion {
		setVersion += fmt.Sprintf("INSERT INTO %s (version, dirty) VALUES (%d, false);\n", table, a.next)
	}
	if err := a.Driver.Run(io.MultiReader(file, strings.NewReader(setVersion))); err != nil {
		return err
	}
	a.ran = true
	return nil
}
