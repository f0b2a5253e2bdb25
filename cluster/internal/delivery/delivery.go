// Package delivery runs temporary destinations for statements on loopback: SeaweedFS as an S3
// service, and Mailpit as a mail server. Both require TLS and a login.
package delivery

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/provider-finops/provider-finops/cluster/process"
	"github.com/provider-finops/provider-finops/cluster/toolbox"
)

const (
	bucket   = "billing"
	user     = "finops-test-user"
	password = "finops-test-password"

	startTimeout = 3 * time.Minute
)

const identities = `{"identities": [{"name": "finops", "actions": ["Read", "Write", "List"],
  "credentials": [{"accessKey": "` + user + `", "secretKey": "` + password + `"}]}]}`

// Servers are the running processes.
type Servers struct {
	// Variables describe the servers, as NAME=VALUE.
	Variables []string

	dir, logs string
	processes []*process.Process
	sockets   []string
}

// Start starts the servers on free ports. If logs is empty, Stop removes their logs.
func Start(ctx context.Context, logs string, progress io.Writer) (*Servers, error) {
	s := &Servers{logs: logs}
	if err := s.start(ctx, progress); err != nil {
		s.Stop()
		return nil, fmt.Errorf("cannot start the bucket and the mail servers: %w", err)
	}
	return s, nil
}

func (s *Servers) start(ctx context.Context, progress io.Writer) error {
	seaweed, err := toolbox.Install(ctx, "seaweedfs", progress)
	if err != nil {
		return err
	}
	mailpit, err := toolbox.Install(ctx, "mailpit", progress)
	if err != nil {
		return err
	}
	if s.dir, err = process.TempDir("delivery"); err != nil {
		return err
	}
	if s.logs == "" {
		s.logs = s.dir
	}
	certificate, key, err := selfSigned()
	if err != nil {
		return err
	}
	for name, content := range map[string][]byte{"tls.crt": certificate, "tls.key": key, "s3.json": []byte(identities), "users": []byte(user + ":" + password + "\n")} {
		if err := os.WriteFile(filepath.Join(s.dir, name), content, 0o600); err != nil {
			return err
		}
	}
	s.Variables = []string{"DELIVERY_CA=" + filepath.Join(s.dir, "tls.crt"), "DELIVERY_USER=" + user, "DELIVERY_PASSWORD=" + password}

	ctx, cancel := context.WithTimeout(ctx, startTimeout)
	defer cancel()
	if err := s.startMailpit(ctx, mailpit.Path("mailpit"), "SMTP", "--smtp-require-starttls"); err != nil {
		return err
	}
	if err := s.startMailpit(ctx, mailpit.Path("mailpit"), "SMTPS", "--smtp-require-tls"); err != nil {
		return err
	}
	return s.startSeaweed(ctx, seaweed.Path("weed"))
}

// run starts a process without the user's variables and configuration files.
func (s *Servers) run(name, path string, args ...string) error {
	p, err := process.Start(process.Spec{Name: name, Path: path, Args: args, Dir: s.dir, LogDir: s.logs, Env: []string{"HOME=" + s.dir, "TMPDIR=" + s.dir}})
	if err != nil {
		return err
	}
	s.processes = append(s.processes, p)
	return nil
}

func (s *Servers) startMailpit(ctx context.Context, path, name, security string) error {
	ports, err := process.FreePorts(2)
	if err != nil {
		return err
	}
	api := fmt.Sprintf("127.0.0.1:%d", ports[1])
	err = s.run("mailpit-"+name, path, fmt.Sprintf("--smtp=127.0.0.1:%d", ports[0]), "--listen="+api, "--database="+name+".db", "--max=0",
		"--disable-version-check", "--smtp-disable-rdns", "--smtp-auth-file=users", "--smtp-tls-cert=tls.crt", "--smtp-tls-key=tls.key", security,
		`--smtp-allowed-recipients=\.example$`)
	if err != nil {
		return err
	}
	s.Variables = append(s.Variables, fmt.Sprintf("%s_PORT=%d", name, ports[0]), name+"_MAILBOX=http://"+api)
	return process.WaitFor(ctx, "Mailpit", func(ctx context.Context) error { return process.CheckHTTP(ctx, "http://"+api+"/readyz") }, s.processes...)
}

func (s *Servers) startSeaweed(ctx context.Context, path string) error {
	flags := []string{"filer.port", "s3.port", "s3.port.https", "filer.port.grpc", "s3.port.grpc", "master.port", "master.port.grpc", "volume.port", "volume.port.grpc"}
	ports, err := process.FreePorts(len(flags))
	if err != nil {
		return err
	}
	args := []string{
		"-logtostderr", "server", "-dir=" + s.dir, "-ip=127.0.0.1", "-ip.bind=127.0.0.1", "-master.telemetry=false", "-master.volumeSizeLimitMB=256",
		"-master.raftHashicorp", "-master.electionTimeout=1s", "-volume.max=32", "-volume.minFreeSpace=1MiB", "-filer.localSocket=filer.sock",
		"-s3", "-s3.ip.bind=127.0.0.1", "-s3.config=s3.json", "-s3.port.iceberg=0", "-s3.localSocket=s3.sock", "-s3.cert.file=tls.crt", "-s3.key.file=tls.key",
	}
	for i, flag := range flags {
		args = append(args, fmt.Sprintf("-%s=%d", flag, ports[i]))
		if server, ok := strings.CutSuffix(flag, ".port.grpc"); ok { // It has no flag for these paths.
			s.sockets = append(s.sockets, fmt.Sprintf("/tmp/seaweedfs-%s-grpc-%d.sock", server, ports[i]))
		}
	}
	if err := s.run("seaweedfs", path, args...); err != nil {
		return err
	}
	files := fmt.Sprintf("http://127.0.0.1:%d/buckets/%s", ports[0], bucket)
	s.Variables = append(s.Variables, fmt.Sprintf("S3_URL=https://127.0.0.1:%d", ports[2]), "S3_BUCKET="+bucket, "S3_FILES="+files)
	err = process.WaitFor(ctx, "SeaweedFS", func(ctx context.Context) error {
		return process.CheckHTTP(ctx, fmt.Sprintf("http://127.0.0.1:%d/status", ports[1]))
	}, s.processes...)
	if err != nil {
		return err
	}
	return createFolder(ctx, files+"/")
}

// createFolder creates a bucket, which is a folder to SeaweedFS.
func createFolder(ctx context.Context, url string) error {
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, url, nil)
	if err != nil {
		return err
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return err
	}
	defer func() { _ = response.Body.Close() }()
	if response.StatusCode != http.StatusCreated {
		return fmt.Errorf("cannot create the bucket: %s", response.Status)
	}
	return nil
}

// Stop ends the processes and removes their data.
func (s *Servers) Stop() {
	for _, p := range s.processes {
		p.Stop(100 * time.Millisecond) // SeaweedFS would wait for its peers.
	}
	for _, socket := range s.sockets {
		_ = os.Remove(socket)
	}
	if s.dir != "" {
		_ = os.RemoveAll(s.dir)
	}
}
