package postgres

import (
	"embed"
	"regexp"
	"strings"
	"sync"
)

//go:embed sql
var sqlFiles embed.FS

var sqlFile = loadSQL(sqlFiles, nil)

// LoadSQL reads the directory sql of files and returns a function that gives the text of
// NAME.sql. Within a file, {{NAME}} includes another one, from files or from this package.
// An unknown name is a programming error and panics; TestSQLFiles finds it.
func LoadSQL(files embed.FS) func(name string) string { return loadSQL(files, sqlFile) }

func loadSQL(files embed.FS, shared func(string) string) func(string) string {
	var expand func(name string) string
	expand = func(name string) string {
		text, err := files.ReadFile("sql/" + name + ".sql")
		if err != nil && shared != nil {
			return shared(name)
		}
		if err != nil {
			panic(err)
		}
		return include.ReplaceAllStringFunc(string(text), func(match string) string { return expand(strings.Trim(match, "{}")) })
	}
	var cache sync.Map
	return func(name string) string {
		if text, ok := cache.Load(name); ok {
			return text.(string) //nolint:forcetypeassert // Only strings are stored.
		}
		text := expand(name)
		cache.Store(name, text)
		return text
	}
}

var include = regexp.MustCompile(`\{\{[a-z_]+\}\}`)
