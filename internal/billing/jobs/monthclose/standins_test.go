package monthclose

import (
	"cmp"
	"crypto/tls"
	"encoding/base64"
	"encoding/pem"
	"fmt"
	"io"
	"log"
	"maps"
	"net"
	"net/http"
	"net/http/httptest"
	"net/textproto"
	"slices"
	"strings"
	"sync"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/jobs/podsecret"
)

const testUser, testPassword = "user-4711", "password-0815"

// standIns are a bucket and a mail server that misbehave on request. The conformance tests use
// real ones. Set the hooks between runs.
type standIns struct {
	// onRecipient returns the reply to RCPT, and onPut whether it has responded.
	onRecipient func(address string) string
	onPut       func(http.ResponseWriter, *http.Request) bool
	afterData   string // The reply to a message, if not 250. "-" closes the connection.

	mu       sync.Mutex
	logins   int
	messages [][]byte
	objects  map[string][]byte
	origins  map[string]string
}

// deliverTo starts stand-ins and makes them the CostJob's destinations.
func (f *fixture) deliverTo() *standIns {
	s := &standIns{objects: map[string][]byte{}, origins: map[string]string{}}
	bucket := httptest.NewUnstartedServer(s)
	bucket.Config.ErrorLog = log.New(io.Discard, "", 0)
	bucket.StartTLS()
	f.t.Cleanup(bucket.Close)
	listener, err := tls.Listen("tcp", "127.0.0.1:0", &tls.Config{Certificates: bucket.TLS.Certificates})
	f.must(err)
	f.t.Cleanup(func() { _ = listener.Close() })
	go func() {
		for conn, err := listener.Accept(); err == nil; conn, err = listener.Accept() {
			go s.serveSMTP(textproto.NewConn(conn))
		}
	}()
	ca := string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: bucket.Certificate().Raw}))
	f.configure(bucket.URL, listener.Addr().(*net.TCPAddr).Port, "Implicit", testUser, testPassword, ca)
	f.spec().Delivery.S3.Region = "test"
	return s
}

func (f *fixture) configure(s3URL string, port int, security, user, password, ca string) {
	f.spec().Delivery = v1alpha1.Delivery{
		S3:   &v1alpha1.S3Delivery{Endpoint: s3URL, Bucket: "billing", CredentialsSecret: "s3", CASecret: "ca"},
		Mail: &v1alpha1.MailDelivery{Host: "127.0.0.1", Port: int32(port), TLS: security, From: "billing@platform.example", CredentialsSecret: "smtp", CASecret: "ca"},
	}
	f.secrets = map[string]string{podsecret.S3AccessKeyID: user, podsecret.S3SecretAccessKey: password, podsecret.S3CA: ca, smtpUsername: user, smtpPassword: password, smtpCA: ca}
}

func (s *standIns) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	content, err := io.ReadAll(r.Body)
	if err != nil || s.onPut != nil && s.onPut(w, r) {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	const header = "X-Amz-Meta-Finops-Origin"
	switch _, exists := s.objects[r.URL.Path]; {
	case r.Method == http.MethodGet && !exists:
		w.WriteHeader(http.StatusNotFound)
	case r.Method == http.MethodGet:
		w.Header().Set("Last-Modified", "Tue, 02 Feb 2027 00:00:00 GMT")
		w.Header().Set(header, s.origins[r.URL.Path])
	case exists && r.Header.Get("If-None-Match") == "*":
		w.WriteHeader(http.StatusPreconditionFailed)
	default:
		s.objects[r.URL.Path], s.origins[r.URL.Path] = content, r.Header.Get(header)
	}
}

func (s *standIns) serveSMTP(conn *textproto.Conn) {
	defer func() { _ = conn.Close() }()
	for reply := "220 ready"; conn.PrintfLine("%s", reply) == nil; {
		line, err := conn.ReadLine()
		if err != nil {
			return
		}
		switch verb, argument, _ := strings.Cut(line, " "); verb {
		case "EHLO":
			reply = "250-hello\r\n250 AUTH PLAIN"
		case "AUTH":
			reply = s.login(strings.TrimPrefix(argument, "PLAIN "))
		case "RCPT":
			if reply = "250 ok"; s.onRecipient != nil {
				reply = s.onRecipient(strings.Trim(strings.TrimPrefix(argument, "TO:"), "<>"))
			}
		case "DATA":
			_ = conn.PrintfLine("354 go on")
			message, err := conn.ReadDotBytes()
			if err != nil {
				return
			}
			s.mu.Lock()
			s.messages, reply = append(s.messages, message), cmp.Or(s.afterData, "250 queued")
			s.mu.Unlock()
			if reply == "-" {
				return
			}
		case "QUIT":
			reply = "221 bye"
		default:
			reply = "250 ok"
		}
	}
}

// login echoes wrong credentials in every form.
func (s *standIns) login(encoded string) string {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.logins++
	decoded, _ := base64.StdEncoding.DecodeString(encoded)
	if string(decoded) == "\x00"+testUser+"\x00"+testPassword {
		return "235 welcome"
	}
	return fmt.Sprintf("535 denied \xff%s %s", decoded, encoded)
}

// mail returns the messages since the last call.
func (s *standIns) mail() (messages [][]byte) {
	s.mu.Lock()
	defer s.mu.Unlock()
	messages, s.messages = s.messages, nil
	return messages
}

func (s *standIns) keys() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Sorted(maps.Keys(s.objects))
}
