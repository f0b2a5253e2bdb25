package month

import (
	"embed"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
)

//go:embed sql
var sqlFiles embed.FS

var sqlFile = postgres.LoadSQL(sqlFiles)
