// Reads a namespace's ConfigMaps with client-go, from the server in KUBECONFIG.
// Prints a line for each request, object and change.
//
//	client pager|informer|streaming-informer NAMESPACE SELECTOR
package main

import (
	"context"
	"fmt"
	"io"
	"log"
	"net/http"
	"os"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	typedv1 "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/tools/cache"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/client-go/tools/pager"
)

func main() {
	mode, namespace, selector := os.Args[1], os.Args[2], os.Args[3]
	config, err := clientcmd.BuildConfigFromFlags("", os.Getenv("KUBECONFIG"))
	check(err)
	config.Wrap(func(next http.RoundTripper) http.RoundTripper { return requestPrinter{next} })
	client := typedv1.NewForConfigOrDie(config).RESTClient()
	source := cache.NewFilteredListWatchFromClient(client, "configmaps", namespace,
		func(options *metav1.ListOptions) { options.LabelSelector = selector })
	switch mode {
	case "pager":
		listInPages(source)
	case "informer":
		inform(withoutStreams{source})
	case "streaming-informer":
		inform(source)
	}
}

func listInPages(source *cache.ListWatch) {
	pages := pager.New(source.ListWithContext)
	pages.PageSize = 2
	check(pages.EachListItem(context.Background(), metav1.ListOptions{}, func(object runtime.Object) error {
		printObject("item", object)
		return nil
	}))
}

// withoutStreams makes an informer list and then watch. The gate WatchListClient is locked on.
type withoutStreams struct{ *cache.ListWatch }

func (withoutStreams) IsWatchListSemanticsUnSupported() bool { return true }

// inform runs until standard input ends.
func inform(source cache.ListerWatcher) {
	ctx := context.Background()
	informer := cache.NewSharedInformer(source, &corev1.ConfigMap{}, 0)
	handler, err := informer.AddEventHandler(cache.ResourceEventHandlerFuncs{
		AddFunc:    func(object any) { printObject("add", object) },
		UpdateFunc: func(_, object any) { printObject("update", object) },
		DeleteFunc: func(object any) { printObject("delete", object) },
	})
	check(err)
	go informer.RunWithContext(ctx)
	go func() {
		cache.WaitForCacheSync(ctx.Done(), handler.HasSynced)
		fmt.Println("synced")
	}()
	_, err = io.Copy(io.Discard, os.Stdin)
	check(err)
}

func printObject(event string, object any) {
	configMap := object.(*corev1.ConfigMap)
	fmt.Println(event, configMap.Name, configMap.ResourceVersion, configMap.Labels, configMap.Data)
}

// requestPrinter shows whether the informer fell back from a streamed list to a plain one.
type requestPrinter struct{ next http.RoundTripper }

func (printer requestPrinter) RoundTrip(request *http.Request) (*http.Response, error) {
	switch query := request.URL.Query(); {
	case query.Has("sendInitialEvents"):
		fmt.Println("GET stream")
	case query.Has("watch"):
		fmt.Println("GET watch")
	default:
		fmt.Println("GET list")
	}
	return printer.next.RoundTrip(request)
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
