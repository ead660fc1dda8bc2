package registry

import (
	"strings"
	"testing"
)

func TestBlankNamespaceVariableIsAnError(t *testing.T) {
	for _, blank := range []string{"", " "} {
		t.Setenv("REGISTRY_NAMESPACE", blank)
		if _, err := New(Config{}); err == nil || !strings.Contains(err.Error(), "Namespace") {
			t.Errorf("REGISTRY_NAMESPACE=%q: got the error %v", blank, err)
		}
	}
}
