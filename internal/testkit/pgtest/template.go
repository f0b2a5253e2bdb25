package pgtest

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"sync"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/migrations"
)

// template returns the name of a migrated database to copy, which is much cheaper than
// migrating. All test processes on a server share it, so it is never dropped.
var template = sync.OnceValues(func() (_ string, err error) {
	ctx := context.Background()
	name, err := templateName()
	if err != nil {
		return "", err
	}
	dsn, err := server()
	if err != nil {
		return "", err
	}
	admin, err := pgx.Connect(ctx, dsn)
	if err != nil {
		return "", err
	}
	defer func() { err = errors.Join(err, admin.Close(ctx)) }() // Also releases the lock.
	if _, err := admin.Exec(ctx, "SELECT pg_advisory_lock(hashtext($1))", name); err != nil {
		return "", err
	}
	var exists bool
	err = admin.QueryRow(ctx, "SELECT EXISTS (SELECT FROM pg_database WHERE datname = $1)", name).Scan(&exists)
	if err == nil && !exists {
		err = createTemplate(ctx, admin, name)
	}
	return name, err
})

// templateName identifies the migrations and the month, whose partitions they create.
func templateName() (string, error) {
	hash := sha256.New()
	fmt.Fprint(hash, time.Now().UTC().Format("2006-01"))
	names, err := fs.Glob(migrations.Files, "*.up.sql")
	for _, name := range names {
		text, readErr := fs.ReadFile(migrations.Files, name)
		err = errors.Join(err, readErr)
		hash.Write(text)
	}
	return fmt.Sprintf("finops_template_%.8x", hash.Sum(nil)), err
}

// createTemplate migrates under another name, so that a killed process leaves no
// partial template.
func createTemplate(ctx context.Context, admin *pgx.Conn, name string) error {
	partial := name + "_partial"
	for _, sql := range []string{
		"DROP DATABASE IF EXISTS " + partial + " WITH (FORCE)",
		"CREATE DATABASE " + partial + " TEMPLATE template0 ENCODING 'UTF8'",
	} {
		if _, err := admin.Exec(ctx, sql); err != nil {
			return err
		}
	}
	cfg := postgres.Config{DSN: urlOf(admin.Config(), partial)}
	pool, err := postgres.NewPool(ctx, cfg)
	if err != nil {
		return err
	}
	err = postgres.Migrate(ctx, pool, cfg)
	pool.Close()
	if err != nil {
		return err
	}
	// A session in the template would block every copy.
	_, err = admin.Exec(ctx, "ALTER DATABASE "+partial+" ALLOW_CONNECTIONS false; ALTER DATABASE "+partial+" RENAME TO "+name)
	return err
}
