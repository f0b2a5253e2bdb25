package runner

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/test/bench"
)

// Components of a [CPUUsage].
const (
	Provider   = "provider"
	PostgreSQL = "PostgreSQL"
	benchmark  = "benchmark" // Includes the fake servers, which run in process.
)

// servers maps the command names of child processes to components.
var servers = map[string]string{"kube-apiserver": "API server", "etcd": "etcd"}

// CPUUsage is user and system CPU time by component.
type CPUUsage map[string]time.Duration

// String lists the components by descending CPU time.
func (u CPUUsage) String() string {
	names := slices.SortedFunc(maps.Keys(u), func(a, b string) int { return cmp.Or(cmp.Compare(u[b], u[a]), cmp.Compare(a, b)) })
	parts := make([]string, 0, len(names))
	for _, name := range names {
		parts = append(parts, fmt.Sprintf("%s %.1f s", name, u[name].Seconds()))
	}
	return "CPU time: " + strings.Join(parts, ", ")
}

// MeasureCPU returns the CPU time that each component uses while do runs. It reads
// /proc, so PostgreSQL is omitted unless it runs on this machine. No server may stop
// meanwhile, because children that exit are attributed to the provider.
func MeasureCPU(ctx context.Context, env *bench.Env, do func() error) (CPUUsage, error) {
	postmaster := 0
	err := WithAdmin(ctx, env, func(c *pgx.Conn) error {
		backend := int(c.PgConn().PID())
		if p, ok := readProcess(backend); ok && p.command == "postgres" {
			postmaster = p.parent
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	before, err := totalCPU(postmaster)
	if err != nil {
		return nil, err
	}
	if err := do(); err != nil {
		return nil, err
	}
	usage, err := totalCPU(postmaster)
	for name := range usage {
		usage[name] -= before[name]
	}
	return usage, err
}

// totalCPU returns the CPU time of the components since they started.
func totalCPU(postmaster int) (CPUUsage, error) {
	for {
		before, _ := readProcess(postmaster)
		usage, err := scanProcesses(postmaster)
		if err != nil {
			return CPUUsage{}, err
		}
		// The time of a backend that was reaped during the scan may be missing.
		after, _ := readProcess(postmaster)
		if after.reaped == before.reaped {
			return usage, nil
		}
	}
}

func scanProcesses(postmaster int) (CPUUsage, error) {
	entries, err := os.ReadDir("/proc")
	if err != nil {
		return nil, fmt.Errorf("cannot list the processes: %w", err)
	}
	usage := CPUUsage{}
	for _, entry := range entries {
		pid, err := strconv.Atoi(entry.Name())
		if err != nil {
			continue
		}
		switch p, ok := readProcess(pid); {
		case !ok:
		case pid == os.Getpid():
			usage[benchmark] += p.own
			usage[Provider] += p.reaped
		case p.parent == os.Getpid():
			usage[cmp.Or(servers[p.command], Provider)] += p.own
		case postmaster != 0 && (pid == postmaster || p.parent == postmaster):
			usage[PostgreSQL] += p.own + p.reaped
		}
	}
	return usage, nil
}

// A process holds fields of /proc/pid/stat; see proc(5).
type process struct {
	command string
	parent  int
	own     time.Duration // utime + stime
	reaped  time.Duration // cutime + cstime, the CPU time of children that have exited.
}

// readProcess returns false if the process does not exist.
func readProcess(pid int) (process, bool) {
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	if err != nil {
		return process{}, false
	}
	return parseProcess(string(text))
}

func parseProcess(stat string) (process, bool) {
	const tick = time.Second / 100 // USER_HZ, independent of the kernel's tick rate.

	// The command name may contain spaces and parentheses.
	from := strings.IndexByte(stat, '(')
	to := strings.LastIndexByte(stat, ')')
	fields := strings.Fields(stat[to+1:])
	if from < 0 || to < from || len(fields) < 15 {
		return process{}, false
	}
	field := func(number int) int { // Numbered as in proc(5).
		n, _ := strconv.Atoi(fields[number-3])
		return n
	}
	return process{
		command: stat[from+1 : to],
		parent:  field(4),
		own:     time.Duration(field(14)+field(15)) * tick,
		reaped:  time.Duration(field(16)+field(17)) * tick,
	}, true
}
