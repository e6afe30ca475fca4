package main

import (
	"bytes"
	"encoding/json"
	"math/rand"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	"sigs.k8s.io/yaml"
)

// codec holds upstream's serializers for the kinds of one release.
type codec struct {
	scheme   *runtime.Scheme
	factory  serializer.CodecFactory
	protobuf runtime.Serializer
	json     runtime.Serializer
}

// kindCodecs has one codec for each release in apiReleases.
type kindCodecs struct {
	releases []codec
}

func newKindCodecs() *kindCodecs {
	made := &kindCodecs{}
	for _, packages := range apiReleases {
		scheme := runtime.NewScheme()
		for _, add := range packages {
			utilruntime.Must(add(scheme))
		}
		factory := serializer.NewCodecFactory(scheme)
		made.releases = append(made.releases, codec{
			scheme: scheme, factory: factory,
			protobuf: serializerOf(factory, runtime.ContentTypeProtobuf),
			json:     serializerOf(factory, runtime.ContentTypeJSON),
		})
	}
	return made
}

// codecOf returns the newest release that has the kind; the newest one if none has.
func (c *kindCodecs) codecOf(kind schema.GroupVersionKind) *codec {
	for i := range c.releases {
		if c.releases[i].scheme.Recognizes(kind) {
			return &c.releases[i]
		}
	}
	return &c.releases[0]
}

// kindOf reads the type from the envelope of a stored object.
func kindOf(value []byte) schema.GroupVersionKind {
	var envelope runtime.Unknown
	if !bytes.HasPrefix(value, protobufMagic) || envelope.Unmarshal(value[len(protobufMagic):]) != nil {
		return schema.GroupVersionKind{}
	}
	return schema.FromAPIVersionAndKind(envelope.APIVersion, envelope.Kind)
}

// kindAsk is about objects: random ones of a kind, or stored ones given as bytes.
type kindAsk struct {
	APIVersion string   `json:"apiVersion"`
	Kind       string   `json:"kind"`
	Seed       int64    `json:"seed"`
	Count      int      `json:"count"`
	Values     [][]byte `json:"values"`
	// ResourceVersion is set on every object, as the store does after reading.
	ResourceVersion string `json:"resourceVersion"`
	// Custom values are custom resources in JSON.
	Custom bool `json:"custom"`
}

// shown is one stored object, and how `kubectl get -o json|yaml` shows it.
type shown struct {
	Value []byte `json:"value"`
	// JSON on one line, without the escaping of HTML.
	JSON string `json:"json"`
	// YAML is empty where kubectl cannot make any: it reads the JSON as YAML on the way, which some
	// characters do not survive.
	YAML  string `json:"yaml"`
	Error string `json:"error"`
	// Undecodable says that the decoder of a release refuses the value; Error may also be a printer's.
	Undecodable bool `json:"undecodable"`
	// Older has the answers of the older releases that have the kind, and may have fields that were removed since.
	Older []reading `json:"older,omitempty"`
}

// reading is what one release makes of a stored object.
type reading struct {
	JSON  string `json:"json"`
	Error string `json:"error"`
}

// sample makes random objects of a kind and writes them as the API server stores them. Kinds that it
// does not know are custom resources, in CBOR.
func (c *kindCodecs) sample(ask *kindAsk) ([]shown, error) {
	kind := schema.FromAPIVersionAndKind(ask.APIVersion, ask.Kind)
	codec := c.codecOf(kind)
	random := &filler{Rand: rand.New(rand.NewSource(ask.Seed))}
	var made []shown
	for range ask.Count {
		if !codec.scheme.Recognizes(kind) {
			value, err := random.customResource(kind)
			if err != nil {
				return nil, err
			}
			made = append(made, c.open(value, ask))
			continue
		}
		object, err := codec.scheme.New(kind)
		if err != nil {
			return nil, err
		}
		random.object(object)
		object.GetObjectKind().SetGroupVersionKind(schema.GroupVersionKind{})
		value, err := runtime.Encode(codec.factory.EncoderForVersion(codec.protobuf, kind.GroupVersion()), object)
		if err != nil {
			return nil, err
		}
		made = append(made, c.open(value, ask))
	}
	return made, nil
}

// open decodes a stored object and prints it by the way it takes to a screen: typed in the API
// server, then untyped in kubectl.
func (c *kindCodecs) open(value []byte, ask *kindAsk) shown {
	made := shown{Value: value}
	var content map[string]any
	var err error
	if ask.Custom || bytes.HasPrefix(value, selfDescribedCBOR) {
		content, err = openCustomResource(value, ask)
		made.Undecodable = err != nil
	} else {
		codec := c.codecFor(value, ask)
		object, kind, fault := codec.decode(value, ask)
		made.Older, made.Undecodable = c.openInOlder(codec, value, ask)
		made.Undecodable = made.Undecodable || fault != nil
		if err = fault; err == nil {
			content, err = codec.print(object, kind.GroupVersion(), ask.ResourceVersion)
		}
	}
	if err == nil {
		made.JSON, err = plainJSON(content)
	}
	if err != nil {
		made.Error = err.Error()
		return made
	}
	if text, err := yaml.Marshal(content); err == nil {
		made.YAML = string(text)
	}
	return made
}

// codecFor returns the newest release that has the kind that the value names, or else the asked one.
func (c *kindCodecs) codecFor(value []byte, ask *kindAsk) *codec {
	stored := kindOf(value)
	if codec := c.codecOf(stored); codec.scheme.Recognizes(stored) {
		return codec
	}
	return c.codecOf(schema.FromAPIVersionAndKind(ask.APIVersion, ask.Kind))
}

// openInOlder reads a value with each other release that has its kind, and says whether a decoder refuses it.
func (c *kindCodecs) openInOlder(newest *codec, value []byte, ask *kindAsk) (all []reading, isRefused bool) {
	for i := range c.releases {
		older := &c.releases[i]
		if older == newest || !older.scheme.Recognizes(kindOf(value)) {
			continue
		}
		var one reading
		var content map[string]any
		object, kind, err := older.decode(value, ask)
		isRefused = isRefused || err != nil
		if err == nil {
			content, err = older.print(object, kind.GroupVersion(), ask.ResourceVersion)
		}
		if err == nil {
			one.JSON, err = plainJSON(content)
		}
		if err != nil {
			one.Error = err.Error()
		}
		all = append(all, one)
	}
	return all, isRefused
}

// decode reads a value into an object of the asked kind, as its store does: that type stands in for one that
// the value does not name.
func (c *codec) decode(value []byte, ask *kindAsk) (runtime.Object, *schema.GroupVersionKind, error) {
	decoder := c.factory.UniversalDeserializer()
	into, err := c.scheme.New(schema.FromAPIVersionAndKind(ask.APIVersion, ask.Kind))
	if err != nil {
		return decoder.Decode(value, nil, nil)
	}
	return decoder.Decode(value, nil, into)
}

func (c *codec) print(object runtime.Object, version schema.GroupVersion, resourceVersion string) (map[string]any, error) {
	accessor, err := meta.Accessor(object)
	if err != nil {
		return nil, err
	}
	accessor.SetResourceVersion(resourceVersion)
	answered, err := runtime.Encode(c.factory.EncoderForVersion(c.json, version), object)
	if err != nil {
		return nil, err
	}
	untyped, _, err := unstructured.UnstructuredJSONScheme.Decode(answered, nil, nil)
	if err != nil {
		return nil, err
	}
	return untyped.(*unstructured.Unstructured).Object, nil
}

func plainJSON(value any) (string, error) {
	var text bytes.Buffer
	encoder := json.NewEncoder(&text)
	encoder.SetEscapeHTML(false)
	err := encoder.Encode(value)
	return strings.TrimSuffix(text.String(), "\n"), err
}

// readYAML reads a text as kubectl would and gives it back as JSON.
func readYAML(text string) (string, error) {
	converted, err := yaml.YAMLToJSONStrict([]byte(text))
	if err != nil {
		return "", err
	}
	var value any
	decoder := json.NewDecoder(bytes.NewReader(converted))
	decoder.UseNumber()
	if err := decoder.Decode(&value); err != nil {
		return "", err
	}
	return plainJSON(value)
}
