package mirror

import "github.com/jackc/pgx/v5/pgxpool"

// Database returns the pool and the cluster id, for records that the Mirror does not cache.
func (m *Mirror) Database() (*pgxpool.Pool, string, error) {
	pool, err := m.source.Pool()
	return pool, m.clusterID, err
}
