package registry

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"io"
	"log/slog"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync"
	"unicode/utf8"
)

const maxFileBytes = 4 << 20 // all public root CAs together take about 250 KB

var (
	notASCII      = regexp.MustCompile(`[^\t\r\n -~]`)
	lineBreak     = regexp.MustCompile(`\s*[\r\n]\s*`)
	secret        = regexp.MustCompile(`reg_.+_[0-9a-f]{64}|eyJ[\w-]+\.eyJ|-----BEGIN`)
	tokenInJSON   = regexp.MustCompile(`"(?:access_)?token"\s*:\s*"([^"\\]*)"`)
	tokenAssigned = regexp.MustCompile(`(?im)^(?:export |set |\$env:)?(?:\w+[_.])?token[ \t]*(?:=|: )(.*?)(?:[ \t]#.*)?$`)
	bearer        = regexp.MustCompile(`(?i)^(?:Authorization: *)?Bearer +`)
)

// reloading calls load now. The returned function calls it again, unless one of the files is a pipe, which can be read
// only once. If that fails, the previous value stays in use.
func reloading[T any](logger *slog.Logger, load func() (T, error), paths ...string) (func() T, error) {
	value, err := load()
	if slices.ContainsFunc(paths, func(path string) bool {
		info, err := os.Stat(path)
		return err == nil && !info.Mode().IsRegular()
	}) {
		return func() T { return value }, err
	}
	var mu sync.Mutex
	warned := false
	return func() T {
		current, err := load()
		mu.Lock()
		defer mu.Unlock()
		if err == nil {
			value = current
		} else if !warned {
			logger.Warn("keeping the previous credentials", "error", err)
		}
		warned = err != nil
		return value
	}, err
}

// readText returns the ASCII characters of a UTF-8 file, without indentation and blank lines.
func readText(field, path string) (content []byte, err error) {
	if path == "" {
		return nil, nil
	}
	file, err := os.Open(path)
	if err == nil {
		defer file.Close()
		content, err = io.ReadAll(io.LimitReader(file, maxFileBytes))
	}
	if err != nil && secret.MatchString(path) {
		return nil, fmt.Errorf("registry: %s: a token or PEM text (expected: the path of a file)", field)
	} else if err != nil {
		return nil, fmt.Errorf("registry: %s: %w", field, err)
	}
	if !utf8.Valid(content) || slices.Contains(content, 0) { // UTF-16 without a byte order mark has zero bytes
		return nil, fmt.Errorf("registry: %s: %s is not UTF-8 (expected: a file saved as UTF-8)", field, path)
	}
	return lineBreak.ReplaceAll(notASCII.ReplaceAll(append([]byte("\n"), content...), nil), []byte("\n")), nil
}

// loadToken accepts a token that is bare, quoted, after "Bearer", in an assignment, or in the JSON of registryctl.
func (c Config) loadToken() (string, error) {
	content, err := readText("TokenFile", c.TokenFile)
	if err != nil || c.Token+c.TokenFile == "" {
		return "", err
	}
	field, token, pattern := "Token", strings.TrimSpace(c.Token), tokenAssigned
	if c.TokenFile != "" {
		field, token = "TokenFile: "+c.TokenFile, strings.TrimSpace(string(content))
	}
	if strings.HasPrefix(token, "{") {
		pattern = tokenInJSON
	}
	found := map[string]bool{}
	for _, match := range pattern.FindAllStringSubmatch(token, -1) {
		token, found[match[1]] = match[1], true
	}
	token = bearer.ReplaceAllString(strings.Trim(strings.TrimSpace(token), `"'`), "")
	if len(found) > 1 || strings.HasPrefix(token, "{") || !wordPattern.MatchString(token) {
		return "", fmt.Errorf("registry: %s is empty or has several words (expected: a token, and nothing else)", field)
	}
	return token, nil
}

func (c Config) loadTLS() (*tls.Config, error) {
	if c.CAFile == "system" {
		c.CAFile = ""
	}
	ca, caErr := readText("CAFile", c.CAFile)
	cert, certErr := readText("CertFile", c.CertFile)
	key, keyErr := readText("KeyFile", c.KeyFile)
	if err := cmp.Or(caErr, certErr, keyErr); err != nil {
		return nil, err
	}
	config := &tls.Config{}
	if c.CAFile != "" {
		config.RootCAs = x509.NewCertPool()
		if !config.RootCAs.AppendCertsFromPEM(ca) {
			return nil, fmt.Errorf("registry: CAFile: %s has no valid certificate (expected: PEM)", c.CAFile)
		}
	}
	if c.KeyFile != "" {
		pair, err := tls.X509KeyPair(cert, key)
		if err != nil {
			return nil, fmt.Errorf("registry: CertFile, KeyFile: %q, %q: %w", c.CertFile, c.KeyFile, err)
		}
		config.Certificates = []tls.Certificate{pair}
	}
	return config, nil
}
