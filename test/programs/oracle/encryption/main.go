// Writes test/unit/engine/kube/encryption.json: values that Kubernetes' own transformers encrypted, and what
// they make of each of them under other configurations, keys and damages.
//
//	GOTOOLCHAIN=go1.27.5 go run . > ../../../unit/engine/kube/encryption.json
package main

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"flag"
	"io"
	"os"
	"path/filepath"
	"strings"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/server/options/encryptionconfig"
	"k8s.io/apiserver/pkg/storage/value"
	"k8s.io/klog/v2"
)

type vectors struct {
	Source  string            `json:"source"`
	Configs map[string]string `json:"configs"`
	Reads   []read            `json:"reads"`
	Refused []refused         `json:"refused"`
}

// read is one call of TransformFromStorage. Stored and Plain are base64.
type read struct {
	Name     string  `json:"name"`
	Config   string  `json:"config"`
	Resource string  `json:"resource"`
	Key      string  `json:"key"`
	Stored   string  `json:"stored"`
	Plain    *string `json:"plain,omitempty"`
	Stale    bool    `json:"stale,omitempty"`
	Error    string  `json:"error,omitempty"`
}

type refused struct {
	Config string `json:"config"`
	Error  string `json:"error"`
}

func secret(letter string, length int) string {
	return base64.StdEncoding.EncodeToString([]byte(strings.Repeat(letter, length)))
}

func config(entries ...string) string {
	return "apiVersion: apiserver.config.k8s.io/v1\nkind: EncryptionConfiguration\nresources:\n" +
		strings.Join(entries, "")
}

func entry(resources string, providers ...string) string {
	text := "  - resources: [" + resources + "]\n    providers:\n"
	for _, provider := range providers {
		text += "      - " + provider + "\n"
	}
	return text
}

func keys(provider string, pairs ...string) string {
	list := []string{}
	for i := 0; i < len(pairs); i += 2 {
		list = append(list, "{ name: "+pairs[i]+", secret: "+pairs[i+1]+" }")
	}
	return provider + ": { keys: [" + strings.Join(list, ", ") + "] }"
}

const identity = "identity: {}"

var (
	a32, b32, c32 = secret("a", 32), secret("b", 32), secret("c", 32)

	configs = map[string]string{
		"cbc":         config(entry("secrets", keys("aescbc", "key1", a32), identity)),
		"cbc16":       config(entry("secrets", keys("aescbc", "key1", secret("a", 16)), identity)),
		"cbcRotated":  config(entry("secrets", keys("aescbc", "key2", b32, "key1", a32), identity)),
		"cbcOther":    config(entry("secrets", keys("aescbc", "key1", c32), identity)),
		"cbcTwice":    config(entry("secrets", keys("aescbc", "key1", c32), keys("aescbc", "key1", a32))),
		"gcm":         config(entry("secrets", keys("aesgcm", "key1", a32), identity)),
		"gcm24":       config(entry("secrets", keys("aesgcm", "key1", secret("a", 24)), identity)),
		"secretbox":   config(entry("secrets", keys("secretbox", "key1", a32), identity)),
		"secretboxes": config(entry("secrets", keys("secretbox", "key2", b32, "key1", a32), identity)),
		"several": config(entry("secrets", keys("secretbox", "key1", a32), keys("aesgcm", "key1", a32),
			keys("aescbc", "key1", a32), identity)),
		"identityFirst": config(entry("secrets", identity, keys("aescbc", "key1", a32))),
		"wildcards": config(entry("events", identity), entry("secrets, pandas.example.com", keys("aescbc", "key1", a32)),
			entry("'*.apps'", keys("aesgcm", "key1", a32)), entry("'*.'", keys("secretbox", "key1", a32)),
			entry("'*.*'", keys("secretbox", "key2", b32))),
	}

	refusals = []string{
		config(entry("secrets", keys("aescbc", "key1", "'not base64'"))),
		config(entry("secrets", keys("aescbc", "key1", secret("a", 31)))),
		config(entry("secrets", keys("secretbox", "key1", secret("a", 16)))),
		config(entry("secrets", keys("aescbc", "''", a32))),
		config(entry("secrets", keys("aescbc", "key1", "''"))),
		config(entry("secrets", "aescbc: { keys: [] }")),
		config(entry("secrets", "{}")),
		config(entry("secrets", "{ identity: {}, "+keys("aesgcm", "key1", a32)+" }")),
		config("  - resources: [secrets]\n    providers: []\n"),
		config(entry("", identity)),
		config("  []\n"),
		config(entry("Secrets", identity)),
		config(entry("'*'", identity)),
		config(entry("serviceipallocations", identity)),
		config(entry("events.events.k8s.io", identity)),
		config(entry("deployments.extensions", identity)),
		config(entry("secrets.*", identity)),
		config(entry("secrets, secrets", identity)),
		config(entry("secrets, '*.'", identity)),
		config(entry("'*.*', deployments.apps", identity)),
		config(entry("'*.'", identity), entry("secrets", identity)),
		config(entry("'*.*'", identity), entry("deployments.apps", identity)),
		config(entry("secrets", "kms: { apiVersion: v2, name: 'a:b', endpoint: 'unix:///x' }")),
		config(entry("secrets", "kms: { apiVersion: v2, endpoint: 'unix:///x' }")),
	}
)

func load(text string) (encryptionconfig.StaticTransformers, error) {
	dir, err := os.MkdirTemp("", "encryption")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	file := filepath.Join(dir, "config.yaml")
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		return nil, err
	}
	loaded, err := encryptionconfig.LoadEncryptionConfig(context.Background(), file, false, "")
	if err != nil {
		return nil, err
	}
	return loaded.Transformers, nil
}

type writer struct {
	loaded map[string]encryptionconfig.StaticTransformers
	out    vectors
}

func (w *writer) transformer(config, resource string) value.Transformer {
	return w.loaded[config].TransformerForResource(schema.ParseGroupResource(resource))
}

func (w *writer) store(config, resource, key, plain string) []byte {
	stored, err := w.transformer(config, resource).TransformToStorage(context.Background(), []byte(plain), value.DefaultContext(key))
	if err != nil {
		panic(err)
	}
	return stored
}

func (w *writer) read(name, config, resource, key string, stored []byte) {
	plain, stale, err := w.transformer(config, resource).TransformFromStorage(context.Background(), stored, value.DefaultContext(key))
	each := read{Name: name, Config: config, Resource: resource, Key: key, Stored: base64.StdEncoding.EncodeToString(stored), Stale: stale}
	if err != nil {
		each.Error = err.Error()
	} else {
		text := base64.StdEncoding.EncodeToString(plain)
		each.Plain = &text
	}
	w.out.Reads = append(w.out.Reads, each)
}

func changed(stored []byte, at int) []byte {
	other := append([]byte{}, stored...)
	other[at] ^= 0x55
	return other
}

func main() {
	klog.SetOutput(io.Discard)
	klog.LogToStderr(false)
	flags := flag.NewFlagSet("", flag.PanicOnError)
	klog.InitFlags(flags)
	_ = flags.Set("stderrthreshold", "FATAL")
	w := writer{loaded: map[string]encryptionconfig.StaticTransformers{}}
	w.out = vectors{Source: "k8s.io/apiserver v0.38.0, by test/programs/oracle/encryption", Configs: configs}
	for name, text := range configs {
		loaded, err := load(text)
		if err != nil {
			panic(name + ": " + err.Error())
		}
		w.loaded[name] = loaded
	}
	const key, other = "/registry/secrets/default/a", "/registry/secrets/default/b"
	names := []string{"cbc", "cbc16", "cbcRotated", "cbcOther", "cbcTwice", "gcm", "gcm24", "secretbox", "secretboxes", "several", "identityFirst"}
	plain := `{"kind":"Secret"}`
	for _, from := range []string{"cbc", "cbc16", "cbcRotated", "gcm", "gcm24", "secretbox", "secretboxes", "identityFirst"} {
		stored := w.store(from, "secrets", key, plain)
		for _, by := range names {
			w.read(from+" read by "+by, by, "secrets", key, stored)
		}
		w.read(from+" under another key", from, "secrets", other, stored)
	}
	for _, by := range []string{"cbc", "gcm", "secretbox", "several"} {
		stored := w.store(by, "secrets", key, plain)
		start := strings.Index(string(stored), ":key1:") + 6
		w.read(by+" empty plain text", by, "secrets", key, w.store(by, "secrets", key, ""))
		w.read(by+" first byte changed", by, "secrets", key, changed(stored, start))
		w.read(by+" last byte changed", by, "secrets", key, changed(stored, len(stored)-1))
		w.read(by+" cut by a byte", by, "secrets", key, stored[:len(stored)-1])
		w.read(by+" cut to its prefix", by, "secrets", key, stored[:start])
		w.read(by+" cut inside its prefix", by, "secrets", key, stored[:start-2])
		w.read(by+" cut behind the nonce", by, "secrets", key, stored[:start+24])
		w.read(by+" of an unknown provider", by, "secrets", key, []byte("k8s:enc:other:v1:key1:x"))
		w.read(by+" of no value", by, "secrets", key, nil)
	}
	for _, resource := range []string{"secrets", "pandas.example.com", "deployments.apps", "configmaps", "events", "leases.coordination.k8s.io"} {
		path := "/registry/x/" + resource
		w.read(resource+" by wildcards", "wildcards", resource, path, w.store("wildcards", resource, path, plain))
		w.read(resource+" without an entry", "cbc", resource, path, w.store("wildcards", resource, path, plain))
	}
	for _, text := range refusals {
		_, err := load(text)
		if err == nil {
			panic("not refused: " + text)
		}
		w.out.Refused = append(w.out.Refused, refused{Config: text, Error: err.Error()})
	}
	encoder := json.NewEncoder(os.Stdout)
	encoder.SetEscapeHTML(false)
	encoder.SetIndent("", " ")
	if err := encoder.Encode(w.out); err != nil {
		panic(err)
	}
}
