package registry

import (
	"crypto/tls"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

// goAway speaks enough HTTP/2 to tell the client that it has not processed the first request.
func goAway(conn io.ReadWriter) {
	const preface, headers = 24, 1
	io.CopyN(io.Discard, conn, preface)
	conn.Write([]byte{0, 0, 0, 4, 0, 0, 0, 0, 0}) // SETTINGS
	for frame := make([]byte, 9); frame[3] != headers; {
		if _, err := io.ReadFull(conn, frame); err != nil {
			return
		}
		io.CopyN(io.Discard, conn, int64(frame[1])<<8|int64(frame[2]))
	}
	conn.Write(append([]byte{0, 0, 8, 7, 0, 0, 0, 0, 0}, make([]byte, 8)...)) // GOAWAY with the last stream 0
	io.Copy(io.Discard, conn)
}

func TestAPostFailsOverIfAStoppingServerHasNotProcessedIt(t *testing.T) {
	live := start(t, echo).URL
	stopping := httptest.NewUnstartedServer(nil)
	stopping.EnableHTTP2 = true
	stopping.Config.TLSNextProto = map[string]func(*http.Server, *tls.Conn, http.Handler){
		"h2": func(_ *http.Server, conn *tls.Conn, _ http.Handler) {
			stopping.Listener.Close()
			goAway(conn)
		},
	}
	stopping.StartTLS()
	defer stopping.Close()
	defer stopping.CloseClientConnections()
	combined := viewOf(stopping.URL, live).Transport(viewOf("http://a").Transport(stopping.Client().Transport))
	req, _ := http.NewRequest("POST", "http://orders/", strings.NewReader("body"))
	expect(t, text(combined.RoundTrip(req)), "body")
}

func TestAPostWithAnIdempotencyKeyStaysWithTheInstanceThatReceivedIt(t *testing.T) {
	live := start(t, echo).URL
	crashing := httptest.NewUnstartedServer(nil)
	crashing.Config.Handler = http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		if r.Method == "POST" {
			crashing.Listener.Close()
			panic(http.ErrAbortHandler)
		}
	})
	crashing.Start()
	defer crashing.Close()
	expect(t, text(crashing.Client().Get(crashing.URL)), "") // net/http resends only after it has reused a connection
	req, _ := http.NewRequest("POST", "http://orders/", strings.NewReader("body"))
	req.Header.Set("Idempotency-Key", "1")
	expect(t, text(viewOf(crashing.URL, live).Transport(crashing.Client().Transport).RoundTrip(req)), "failed")
}
