// Completes manifest.json with the options of the linked components, so that the host can check their names and mask their secrets.

package main

import (
	_ "embed"
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/warpstreamlabs/bento/public/service"
)

//go:embed manifest.json
var templateText []byte

var template = sync.OnceValue(func() (result object) {
	must(json.Unmarshal(templateText, &result))
	return result
})

// These start programs, or need the standard streams, the HTTP server or the other parts of a whole Bento.
var omitted = []string{"command", "subprocess", "stdin", "stdout", "inproc", "resource", "dynamic", "http_server", "sync_response"}

type fieldSpec struct {
	Name, Type, Kind string
	IsSecret         bool `json:"is_secret"`
	Children         []fieldSpec
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}

func manifest(version string) object {
	result := template()
	result["version"] = version
	result["oldest_host"] = version
	endpoints := at(result, "schema", "properties").(object)
	steps := at(result, "step", "schema", "properties").(object)
	for _, name := range []string{"cache_resources", "rate_limit_resources", "request_timeout", "max_message_bytes"} {
		steps[name] = endpoints[name]
	}
	environment := service.GlobalEnvironment()
	environment.WalkInputs(describer(endpoints, "consumer"))
	environment.WalkOutputs(describer(endpoints, "publisher"))
	environment.WalkProcessors(describer(steps, ""))
	environment.WalkCaches(describer(at(endpoints, "cache_resources", "items", "properties").(object), ""))
	for _, name := range []string{"sftp", "file", "csv", "sql_select", "sql_raw", "gcp_bigquery_select", "gcp_cloud_storage"} {
		if endpoints[name] != nil {
			addRule(result, object{"side": "input", "when": "route.replicated and " + name + " != null",
				"error": "every replica would read the same data; set `exclusive: true` on the route"})
		}
	}
	for _, owner := range []any{result, result["step"]} {
		var counts []string
		properties := at(owner, "schema", "properties").(object)
		for _, name := range slices.Sorted(maps.Keys(properties)) {
			if at(properties, name, "description") == descriptionOf(name) {
				counts = append(counts, "("+name+" == null ? 0 : 1)")
			}
		}
		addRule(owner, object{"when": "sum([" + strings.Join(counts, ", ") + "]) != 1", "error": "name exactly one Bento component"})
	}
	return result
}

func addRule(owner any, rule object) {
	surface := at(owner, "schema", "x-mqb-surface").(object)
	rules, _ := surface["rules"].([]any)
	surface["rules"] = append(rules, rule)
}

func descriptionOf(name string) string { return "Bento's `" + name + "`, with its own options." }

func describer(properties object, side string) func(string, *service.ConfigView) {
	return func(name string, view *service.ConfigView) {
		if slices.Contains(omitted, name) || view.IsDeprecated() {
			return
		}
		text, err := view.FormatJSON()
		must(err)
		var spec struct{ Config fieldSpec }
		must(json.Unmarshal(text, &spec))
		spec.Config.Name = name
		schema := addField(properties, spec.Config, side)
		schema["description"] = descriptionOf(name)
	}
}

// addField merges the field into its schema, which an input and an output of one name share. Bento checks the values when it starts.
func addField(properties object, field fieldSpec, side string) object {
	schema := member(properties, field.Name)
	if side != "" {
		sides, _ := schema["x-mqb-sides"].([]string)
		schema["x-mqb-sides"] = append(sides, side)
	}
	if field.IsSecret || slices.Contains([]string{"dsn", "token", "password", "secret"}, field.Name) && field.Type == "string" {
		schema["x-mqb-secret"] = true
	}
	if field.Kind != "scalar" && field.Kind != "" {
		return schema
	}
	// With a type, the host converts the text of a variable.
	if name, isKnown := map[string]string{"int": "integer", "float": "number", "bool": "boolean", "string": "string"}[field.Type]; isKnown {
		schema["type"] = name
	}
	for _, child := range field.Children {
		maps.Copy(schema, object{"type": "object", "additionalProperties": false})
		addField(member(schema, "properties"), child, side)
	}
	return schema
}

func member(parent object, name string) object {
	if parent[name] == nil {
		parent[name] = object{}
	}
	return parent[name].(object)
}
