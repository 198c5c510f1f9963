package faults

import (
	"bytes"
	"encoding/binary"
	"io"
	"net"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/jackc/pgerrcode"
	"github.com/jackc/pgx/v5/pgproto3"
)

// A pgProxy forwards PostgreSQL connections and injects faults. See "Frontend/Backend Protocol" in
// the PostgreSQL documentation.
type pgProxy struct {
	target string
	// clients has the open connections of the provider as its keys.
	clients sync.Map
}

// accept serves connections until the listener is closed.
func (p *pgProxy) accept(l net.Listener) {
	for {
		c, err := l.Accept()
		if err != nil {
			return
		}
		go p.serve(c)
	}
}

// A pgConn is a session. The provider waits for each response, so one goroutine forwards both
// directions. Its methods that return a bool report whether the session continues.
type pgConn struct {
	*pgProxy

	client, server net.Conn
	database       string
	// statements has the prepared statements by name.
	statements map[string]string
	// txStatus is the transaction status of the last ReadyForQuery message.
	txStatus byte
	// wrote reports whether the current transaction has written, and ns is the namespace of the
	// last write.
	wrote bool
	ns    string
}

// Sizes of message headers. All but the first message of a session have a type before their length.
const startupHeader, typedHeader = 4, 5

// readMessage returns a message with its header.
func readMessage(r io.Reader, header int) ([]byte, error) {
	head := make([]byte, header)
	if _, err := io.ReadFull(r, head); err != nil {
		return nil, err
	}
	body := make([]byte, binary.BigEndian.Uint32(head[header-4:])-4)
	_, err := io.ReadFull(r, body)
	return slices.Concat(head, body), err
}

func (p *pgProxy) serve(client net.Conn) {
	defer client.Close()
	p.clients.Store(client, nil)
	defer p.clients.Delete(client)
	server, err := net.Dial("tcp", p.target) //nolint:noctx // The loopback interface answers at once.
	if err != nil {
		return
	}
	defer server.Close()
	c := &pgConn{pgProxy: p, client: client, server: server, statements: map[string]string{}}
	for open := c.serveStartup(); open; {
		open = c.serveRequest()
	}
}

// serveStartup forwards the first message or refuses the session.
func (c *pgConn) serveStartup() bool {
	m, err := readMessage(c.client, startupHeader)
	if err != nil {
		return false
	}
	if s := (pgproto3.StartupMessage{}); s.Decode(m[startupHeader:]) == nil { // Otherwise it is a cancel request.
		c.database = s.Parameters["database"]
		switch injector.faultOf(serverPG, "", "") {
		case faultDown:
			return false
		case faultFull:
			return c.fatal(pgerrcode.TooManyConnections, "sorry, too many clients already")
		case faultStarting:
			return c.fatal(pgerrcode.CannotConnectNow, "the database system is starting up")
		}
	}
	return c.forward(c.client, m)
}

// serveRequest forwards one request or injects a fault. A request is a single message, or the messages
// of an extended query up to its Sync.
func (c *pgConn) serveRequest() bool {
	const extendedQuery = "PBDECH" // Parse, Bind, Describe, Execute, Close, Flush
	var request [][]byte
	for {
		m, err := readMessage(c.client, typedHeader)
		if err != nil {
			return false
		}
		request = append(request, m)
		if strings.IndexByte(extendedQuery, m[0]) < 0 {
			break
		}
	}
	ns, write := c.classify(request)
	switch f := injector.faultOf(serverPG, ns, write); f {
	case "":
		return c.forward(c.client, request...)
	case faultFull:
		// This fault affects only new connections. Closing this one makes the provider open a new one.
		if write != "" {
			return false
		}
		return c.forward(c.client, request...)
	case faultStarting:
		return c.fatal(pgerrcode.AdminShutdown, "terminating connection due to administrator command")
	case faultReadOnly:
		if c.txStatus == 'T' {
			c.txStatus = 'E' // The transaction has failed.
		}
		c.send(&pgproto3.ErrorResponse{Severity: "ERROR", Code: pgerrcode.ReadOnlySQLTransaction, Message: "cannot write in a read-only transaction"})
		c.send(&pgproto3.ReadyForQuery{TxStatus: c.txStatus})
		return true
	case faultDown:
		for client := range c.clients.Range {
			_ = client.(net.Conn).Close()
		}
		return false
	default:
		interrupt(f, func() { c.forward(io.Discard, request...) })
		return false
	}
}

// forward sends a request to the server, and copies the response until the server waits for the client.
func (c *pgConn) forward(response io.Writer, request ...[]byte) bool {
	if _, err := c.server.Write(slices.Concat(request...)); err != nil {
		return false
	}
	for {
		m, err := readMessage(c.server, typedHeader)
		if err != nil {
			return false
		}
		_, _ = response.Write(m) // The next read notices a client that has disconnected.
		switch m[0] {
		case 'Z': // ReadyForQuery
			c.txStatus = m[typedHeader]
			return true
		case 'R': // Authentication: all steps but the last two need a reply from the client.
			if step := binary.BigEndian.Uint32(m[typedHeader:]); step != pgproto3.AuthTypeOk && step != pgproto3.AuthTypeSASLFinal {
				return true
			}
		}
	}
}

// fatal ends the session with an error.
func (c *pgConn) fatal(code, message string) bool {
	c.send(&pgproto3.ErrorResponse{Severity: "FATAL", SeverityUnlocalized: "FATAL", Code: code, Message: message})
	return false
}

func (c *pgConn) send(m pgproto3.BackendMessage) {
	if b, err := m.Encode(nil); err == nil {
		_, _ = c.client.Write(b) // The client may have disconnected.
	}
}

var (
	// tenantDatabase matches the database and the role of a Tenant. The group is the namespace.
	tenantDatabase = regexp.MustCompile(`(fault\d+)_` + tenantName)
	// writing matches statements that write, up to the object's name.
	writing = regexp.MustCompile(`^\s*(?i)((?:CREATE|ALTER|DROP|COMMENT ON) (?:ROLE|DATABASE|EXTENSION|SCHEMA|TABLE)|` +
		`GRANT|REVOKE|INSERT INTO|DELETE FROM|UPDATE)\b`)
)

// classify returns what a request writes, and the namespace. It returns nothing for other requests.
func (c *pgConn) classify(request [][]byte) (ns, write string) {
	sql, params := "", []byte(nil)
	for _, m := range request {
		switch body := m[typedHeader:]; m[0] {
		case 'Q': // Query
			sql = string(bytes.TrimRight(body, "\x00"))
		case 'P': // Parse
			if p := (pgproto3.Parse{}); p.Decode(body) == nil {
				c.statements[p.Name] = p.Query
			}
		case 'B': // Bind
			if b := (pgproto3.Bind{}); b.Decode(body) == nil {
				sql, params = c.statements[b.PreparedStatement], bytes.Join(b.Parameters, []byte{0})
			}
		}
	}
	word := strings.ToUpper(strings.TrimSpace(sql))
	switch {
	case word == "BEGIN":
		c.wrote, c.ns = false, ""
	case word == "COMMIT" && c.wrote:
		c.wrote = false
		return c.ns, "COMMIT"
	}
	m := writing.FindStringSubmatch(sql)
	if m == nil {
		return "", ""
	}
	if n := tenantDatabase.FindStringSubmatch(sql + " " + string(params) + " " + c.database); n != nil {
		ns = n[1]
	}
	c.wrote, c.ns = true, ns
	return ns, strings.ToUpper(m[1])
}
