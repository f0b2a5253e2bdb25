package namespaces

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"syscall"
)

// prepareMounts stops mount propagation to the host and puts the node's hard-coded
// paths on tmpfs.
func prepareMounts() error {
	if err := syscall.Mount("", "/", "", syscall.MS_REC|syscall.MS_SLAVE, ""); err != nil {
		return fmt.Errorf("cannot stop mount propagation to the host: %w", err)
	}
	if err := mount("proc", "/proc", syscall.MS_NOSUID|syscall.MS_NODEV|syscall.MS_NOEXEC, ""); err != nil {
		return err
	}
	for _, each := range []struct{ dir, mode string }{{"/run", "mode=755"}, {"/dev/shm", "mode=1777"}} {
		if err := mount("tmpfs", each.dir, syscall.MS_NOSUID, each.mode); err != nil {
			return err
		}
	}
	if err := os.MkdirAll(tempDir, 0o755); err != nil {
		return fmt.Errorf("cannot create the temporary directory: %w", err)
	}
	if err := os.Chmod(tempDir, 0o777|os.ModeSticky); err != nil {
		return fmt.Errorf("cannot make the temporary directory world-writable: %w", err)
	}
	// The host may have kubelet state of its own.
	if err := maskEntries("/var/lib", "kubelet", "cni"); err != nil {
		return err
	}
	if err := maskEntries("/var/log", "containers", "pods"); err != nil {
		return err
	}
	return maskSysctls()
}

// maskedSysctls are the host-wide sysctls that a kubelet would set, with the
// values it expects.
var maskedSysctls = map[string]string{
	"kernel/keys/root_maxbytes": "25000000",
	"kernel/keys/root_maxkeys":  "1000000",
	"kernel/panic":              "10",
	"kernel/panic_on_oops":      "1",
	"vm/overcommit_memory":      "1",
	"vm/panic_on_oom":           "0",
}

// maskSysctls bind-mounts files with the expected values over the sysctls, so that
// the host's stay unchanged.
func maskSysctls() error {
	dir := filepath.Join(stateDir, "settings")
	for name, value := range maskedSysctls {
		file := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
			return fmt.Errorf("cannot create a directory for masked sysctls: %w", err)
		}
		if err := os.WriteFile(file, []byte(value+"\n"), 0o644); err != nil {
			return fmt.Errorf("cannot write a masked sysctl: %w", err)
		}
		if err := syscall.Mount(file, filepath.Join("/proc/sys", name), "", syscall.MS_BIND, ""); err != nil && !errors.Is(err, os.ErrNotExist) {
			return fmt.Errorf("cannot mask sysctl %q: %w", name, err)
		}
	}
	return nil
}

func mount(kind, dir string, flags uintptr, options string) error {
	if err := syscall.Mount(kind, dir, kind, flags, options); err != nil {
		return fmt.Errorf("cannot mount %s at %q: %w", kind, dir, err)
	}
	return nil
}

// maskEntries mounts a tmpfs over dir and bind-mounts the original entries back,
// except for fresh, which become empty directories. This avoids creating mount
// points on the host.
func maskEntries(dir string, fresh ...string) error {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return fmt.Errorf("cannot mask %q: %w", dir, err)
	}
	below := filepath.Join(stateDir, "below", dir)
	if err := os.MkdirAll(below, 0o755); err != nil {
		return fmt.Errorf("cannot mask %q: %w", dir, err)
	}
	if err := syscall.Mount(dir, below, "", syscall.MS_BIND|syscall.MS_REC, ""); err != nil {
		return fmt.Errorf("cannot bind-mount %q: %w", dir, err)
	}
	if err := mount("tmpfs", dir, syscall.MS_NOSUID, "mode=755"); err != nil {
		return err
	}
	for _, entry := range entries {
		if slices.Contains(fresh, entry.Name()) {
			continue
		}
		if err := bindEntry(filepath.Join(below, entry.Name()), filepath.Join(dir, entry.Name()), entry); err != nil {
			return fmt.Errorf("cannot restore the entries of %q: %w", dir, err)
		}
	}
	for _, name := range fresh {
		if err := os.Mkdir(filepath.Join(dir, name), 0o755); err != nil {
			return fmt.Errorf("cannot mask %q: %w", dir, err)
		}
	}
	if err := syscall.Unmount(below, syscall.MNT_DETACH); err != nil {
		return fmt.Errorf("cannot unmount %q: %w", below, err)
	}
	return nil
}

func bindEntry(from, at string, entry os.DirEntry) error {
	switch {
	case entry.Type()&os.ModeSymlink != 0:
		to, err := os.Readlink(from)
		if err != nil {
			return err
		}
		return os.Symlink(to, at)
	case entry.IsDir():
		if err := os.Mkdir(at, 0o755); err != nil {
			return err
		}
	default:
		file, err := os.Create(at)
		if err != nil {
			return err
		}
		if err := file.Close(); err != nil {
			return err
		}
	}
	err := syscall.Mount(from, at, "", syscall.MS_BIND|syscall.MS_REC, "")
	if errors.Is(err, os.ErrNotExist) {
		return nil // Removed since it was listed, for example by log rotation.
	}
	return err
}
