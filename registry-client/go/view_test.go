package registry

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"slices"
	"sync/atomic"
	"testing"
	"time"
)

func TestViewsTakeTurnsDuringAnOutageAndResumeTogether(t *testing.T) {
	views := make([]*View, 20)
	var resumes, firstTurn, thirdTurn atomic.Int64
	started := time.Now()
	healthy, startOutage := context.WithCancel(context.Background())
	defer startOutage()
	node := func(w http.ResponseWriter, r *http.Request) {
		ended := healthy.Done()
		if r.Header.Get("Last-Event-ID") != "" {
			ended = r.Context().Done()
			// Each view tries the two other nodes. Two rounds of three attempts then fail.
			attempt := int(resumes.Add(1)) - 2*len(views)
			if attempt == 1 {
				firstTurn.Store(int64(time.Since(started)))
			} else if attempt == 7 {
				thirdTurn.Store(int64(time.Since(started)))
			}
			if attempt < 7 {
				w.WriteHeader(http.StatusServiceUnavailable)
				return
			}
		}
		fmt.Fprint(w, "event: synced\nid: 1\ndata: {\"synced\": {}}\n\n")
		w.(http.Flusher).Flush()
		<-ended
	}
	urls := []string{start(t, node).URL, start(t, node).URL, start(t, node).URL}
	client, err := New(Config{URLs: urls, Logger: slog.New(slog.NewTextHandler(io.Discard, nil))})
	expect(t, err, nil)
	defer client.Close()
	for i := range views {
		views[i], _ = client.View(Query{Service: "orders"})
		expect(t, views[i].Wait(healthy), nil)
	}
	startOutage()
	stale := func(v *View) bool { stale, _ := v.Stale(); return stale }
	for thirdTurn.Load() == 0 || slices.ContainsFunc(views, stale) {
		if time.Since(started) > 30*time.Second { // one turn for each view would take over a minute
			t.Fatal("the views have not resumed")
		}
		time.Sleep(10 * time.Millisecond)
	}
	if elapsed := time.Duration(thirdTurn.Load() - firstTurn.Load()); elapsed < 500*time.Millisecond {
		t.Errorf("three rounds started within %v", elapsed)
	}
}
