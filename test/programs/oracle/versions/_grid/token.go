package main

import (
	"context"
	"encoding/base64"
	"encoding/json"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apiserver/pkg/apis/example"
	"k8s.io/apiserver/pkg/storage"
)

// tokenStarts has the start key in the token of a page from the cache, for a list of all namespaces
// and of one. It is empty if the release's cache serves no pages.
type tokenStarts struct {
	All       string `json:"all"`
	Namespace string `json:"namespace"`
}

func cacheTokens() tokenStarts {
	setProgress(true)
	below := &etcd{revision: cached, pods: []example.Pod{pod("a"), pod("b")}}
	made := &cache{timeout: patience, cacher: newCacher(below)}
	stack, stop := stacked(made.cacher, below)
	made.storage = stack
	defer made.cacher.Stop()
	defer stop()
	made.becomeReady()
	return tokenStarts{All: made.tokenStart(prefix), Namespace: made.tokenStart(prefix + "/ns")}
}

func pod(name string) example.Pod {
	return example.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: "ns", Name: name, ResourceVersion: "1"}}
}

// tokenStart lists one object below a key, which the registry passes without a final slash.
func (c *cache) tokenStart(key string) string {
	predicate := storage.Everything
	predicate.Limit = 1
	opts := storage.ListOptions{
		ResourceVersion:      "1",
		ResourceVersionMatch: metav1.ResourceVersionMatchNotOlderThan,
		Predicate:            predicate,
		Recursive:            true,
	}
	list := &example.PodList{}
	err := c.storage.GetList(context.WithValue(context.Background(), recorderKey{}, &recorder{}), key, opts, list)
	if err != nil {
		fatal(err)
	}
	if list.Continue == "" {
		return ""
	}
	text, err := base64.RawURLEncoding.DecodeString(list.Continue)
	if err != nil {
		fatal(err)
	}
	var token struct{ Start string }
	if err := json.Unmarshal(text, &token); err != nil {
		fatal(err)
	}
	return token.Start
}
