package isolation

import (
	"fmt"
	"io"
	"net"
	"os"
	"testing"
)

// TestMain also acts as the child that Command starts.
func TestMain(m *testing.M) {
	if Inside() {
		do := inside
		if os.Getenv(portsVariable) != "" {
			do = greet
		}
		if err := do(); err != nil {
			fmt.Println(err)
			os.Exit(1)
		}
		os.Exit(0)
	}
	os.Exit(m.Run())
}

// inside checks that Service IPs are local and that there is no egress.
func inside() error {
	if err := Open("10.96.0.1/24"); err != nil {
		return err
	}
	for _, address := range []string{"127.0.0.1", "10.96.0.1", "10.96.0.77"} {
		listener, err := net.Listen("tcp", ":8080")
		if err != nil {
			return err
		}
		connection, err := net.Dial("tcp", net.JoinHostPort(address, "8080"))
		if err != nil {
			return err
		}
		if err := connection.Close(); err != nil {
			return err
		}
		if err := listener.Close(); err != nil {
			return err
		}
	}
	links, err := net.Interfaces()
	if err != nil {
		return err
	}
	for _, l := range links {
		if l.Flags&net.FlagUp != 0 && l.Flags&net.FlagLoopback == 0 {
			return fmt.Errorf("interface %s allows egress", l.Name)
		}
	}
	fmt.Println("isolated")
	return nil
}

// greet serves one connection on a forwarded port.
func greet() error {
	if err := Open("10.96.0.1/24"); err != nil {
		return err
	}
	forwarder, err := NewForwarder()
	if err != nil {
		return err
	}
	defer forwarder.Close()
	listener, err := net.Listen("tcp", "127.0.0.1:8080")
	if err != nil {
		return err
	}
	fmt.Println(forwarder.Forward("greeting", "127.0.0.1:8080"))
	connection, err := listener.Accept()
	if err != nil {
		return err
	}
	if _, err := connection.Write([]byte("hello from inside")); err != nil {
		return err
	}
	if err := connection.(*net.TCPConn).CloseWrite(); err != nil {
		return err
	}
	_, err = io.Copy(io.Discard, connection) // Wait for the client to disconnect.
	return err
}

func TestIsolated(t *testing.T) {
	// Occupy the same port on the host.
	listener, err := net.Listen("tcp", "127.0.0.1:8080")
	if err == nil {
		defer func() { _ = listener.Close() }()
	}
	cmd, err := Command(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if out, err := cmd.CombinedOutput(); err != nil || string(out) != "isolated\n" {
		t.Errorf("inside: %v\n%s", Explain(err), out)
	}
}

func TestOpenOutside(t *testing.T) {
	if err := Open("10.96.0.1/24"); err == nil {
		t.Error("Open() succeeded in the host's network namespace")
	}
}

func TestForwardedPorts(t *testing.T) {
	cmd, err := Command(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if err := WithForwardedPorts(cmd, "greeting"); err != nil {
		t.Fatal(err)
	}
	out, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(Explain(err))
	}
	var address string
	if _, err := fmt.Fscanln(out, &address); err != nil {
		t.Fatal(err)
	}
	connection, err := net.Dial("tcp", address)
	if err != nil {
		t.Fatal(err)
	}
	got, err := io.ReadAll(connection)
	if err != nil || string(got) != "hello from inside" {
		t.Errorf("ReadAll() = %q, %v, want the greeting", got, err)
	}
	if err := connection.Close(); err != nil {
		t.Error(err)
	}
	if err := cmd.Wait(); err != nil {
		t.Error(err)
	}
}
