package collect

import (
	"context"
	"fmt"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
)

// watchPostgresCPU samples the CPU time of the collector's PostgreSQL backends
// until stopWatch is called. It reads /proc, so the server must be local.
func watchPostgresCPU(ctx context.Context, pool *pgxpool.Pool) (stopWatch func() time.Duration) {
	stop, total := make(chan struct{}), make(chan time.Duration, 1)
	go func() {
		cpuByPID := map[int]time.Duration{}
		for tick := time.NewTicker(20 * time.Millisecond); ; {
			select {
			case <-stop:
				tick.Stop()
				var sum time.Duration
				for _, cpu := range cpuByPID {
					sum += cpu
				}
				total <- sum
				return
			case <-tick.C:
			}
			rows, err := pool.Query(ctx, "SELECT pid FROM pg_stat_activity WHERE datname = current_database() AND application_name = 'provider-finops allocations'")
			if err != nil {
				continue
			}
			pids, _ := pgx.CollectRows(rows, pgx.RowTo[int])
			for _, pid := range pids {
				cpuByPID[pid] = max(cpuByPID[pid], cpuTime(pid))
			}
		}
	}()
	return func() time.Duration {
		close(stop)
		return <-total
	}
}

// cpuTime returns the CPU time of a process, utime plus stime in proc(5), or zero
// if it has exited.
func cpuTime(pid int) time.Duration {
	const hertz = 100 // USER_HZ, independent of the kernel's tick rate.
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	_, after, found := strings.Cut(string(text), ") ") // Skip the command name, which may contain spaces.
	fields := strings.Fields(after)
	if err != nil || !found || len(fields) < 13 {
		return 0
	}
	user, _ := strconv.ParseInt(fields[11], 10, 64)
	system, _ := strconv.ParseInt(fields[12], 10, 64)
	return time.Duration(user+system) * time.Second / hertz
}

// bottleneck returns a note that names the side that used more CPU time.
func bottleneck(wall, process, server time.Duration) string {
	slowest := "PostgreSQL"
	if process > server {
		slowest = "the collector"
	}
	return fmt.Sprintf("in %.1f s, PostgreSQL used %.1f s of CPU and the collector %.1f s; the bottleneck is %s",
		wall.Seconds(), server.Seconds(), process.Seconds(), slowest)
}
