// Turns the options of a route into a Bento component with its resources.

package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/warpstreamlabs/bento/public/service"
)

const componentField = "component"

type component struct {
	name          string
	options       object // nil if the component takes a scalar or a list
	hasProcessors bool
	idleTimeout   time.Duration
	health        *health
	parsed        *service.ParsedConfig // creates the component from componentField
}

func newComponent(opening *request) (*component, error) {
	var config object
	decoder := json.NewDecoder(strings.NewReader(opening.Config))
	decoder.UseNumber()
	if err := decoder.Decode(&config); err != nil {
		return nil, err
	}
	c := &component{health: newHealth(), idleTimeout: 5 * time.Second}
	if timeout, err := time.ParseDuration(fmt.Sprint(config["drain_idle"], "ms")); err == nil {
		c.idleTimeout = timeout
	}
	resources := object{}
	for key, value := range config {
		if strings.HasSuffix(key, "_resources") {
			resources[key] = value
		}
		if at(template(), "schema", "properties", key, "type") != nil && key != "processors" {
			delete(config, key)
		}
	}
	names := slices.Sorted(maps.Keys(config))
	if index := slices.Index(names, "processors"); index >= 0 && opening.Role == "input" {
		c.hasProcessors = true
		names = slices.Delete(names, index, index+1)
	}
	if len(names) != 1 {
		return nil, fmt.Errorf("name exactly one Bento component, not %v; `mqbridge describe bento` lists them", names)
	}
	c.name = names[0]
	c.options, _ = config[c.name].(object)
	if err := c.adjust(opening); err != nil {
		return nil, fmt.Errorf("%s: %w", c.name, err)
	}
	return c, c.parse(opening.Role, config, resources)
}

// at returns a nested value, or nil.
func at(value any, path ...string) any {
	for _, key := range path {
		members, _ := value.(object)
		value = members[key]
	}
	return value
}

// adjust refuses options that would lose messages or stall, and adds those on which the runner relies.
func (c *component) adjust(opening *request) error {
	options := c.options
	if options == nil {
		return nil
	}
	topics := fmt.Sprint(options["topic"], options["topics"])
	if strings.Contains(topics, "non-persistent://") && slices.Contains(opening.Guarantees, "at_least_once") {
		return errors.New("a non-persistent topic stores nothing; use a persistent one, or set `at_least_once: false`")
	}
	if c.name == "pulsar" && at(options, "auth", "oauth2", "enabled") == true {
		return errors.New("this version of Bento ignores `auth.oauth2`; use `auth.token`")
	}
	switch opening.Role {
	case "input":
		if c.name == "sftp" && options["scanner"] == nil {
			options["scanner"] = object{"to_the_end": object{}}
		}
		if scanner := options["scanner"]; scanner != nil && slices.Contains(fileInputs, c.name) {
			options["scanner"] = object{guardName: object{"scanner": scanner}}
		}
		if slices.Contains(endingInputs, c.name) {
			options["auto_replay_nacks"] = false // nothing is ever refused, and the replay list hides the end
		}
	case "output":
		if options["batching"] != nil && at(options, "batching", "period") == nil {
			return errors.New("`batching` without a `period` would wait for ever; remove it, and set the route's `batch_size`")
		}
		if c.name == "pulsar" && options["key"] == nil {
			options["key"] = `${! @key.or("") }`
		}
	}
	return nil
}

// parse lints the configuration and creates its resources. A stream's own callbacks take one batch at a time, so the stream is never run.
// It only supplies the parsed configuration of a placeholder, which can create any component.
func (c *component) parse(roleName string, config, resources object) error {
	field := service.NewProcessorField(componentField)
	switch roleName {
	case "input":
		field = service.NewInputField(componentField)
	case "output":
		field = service.NewOutputField(componentField)
	}
	environment := service.NewEnvironment()
	err := environment.RegisterProcessor("mqbridge", service.NewConfigSpec().Field(field),
		func(parsed *service.ParsedConfig, _ *service.Resources) (service.Processor, error) {
			c.parsed = parsed
			return placeholder{}, nil
		})
	if err = errors.Join(err, registerGuard(environment, c.health), refusePrograms(environment), refuseDedupe(environment)); err != nil {
		return err
	}
	resources["processor_resources"] = []any{object{"label": "bento", "mqbridge": object{componentField: config}}}
	text, err := json.Marshal(resources)
	if err != nil {
		return err
	}
	builder := environment.NewStreamBuilder()
	builder.SetLogger(slog.New(logHandler{health: c.health}))
	// The host has expanded the variables. The escape keeps Bento from doing it again, for example inside a password.
	if err := builder.AddResourcesYAML(strings.ReplaceAll(string(text), "$", `\u0024`)); err != nil {
		return fmt.Errorf("%s: %s", c.name, withoutPositions(err))
	}
	_, err = builder.Build()
	return err
}

// withoutPositions drops lines and columns, which refer to generated text.
func withoutPositions(err error) string {
	var lints service.LintError
	if !errors.As(err, &lints) {
		return err.Error()
	}
	var texts []string
	for _, lint := range lints {
		texts = append(texts, lint.What)
	}
	return strings.Join(texts, "; ")
}

type placeholder struct{ service.Processor }

func (placeholder) Close(context.Context) error { return nil }

// refusePrograms replaces the components that start programs, at any depth. The host decides which routes may do that.
func refusePrograms(environment *service.Environment) error {
	refusal := errors.New("this plugin starts no programs; use mqbridge's own `command`")
	spec := service.NewConfigSpec().Field(service.NewAnyField(""))
	newProcessor := func(*service.ParsedConfig, *service.Resources) (service.Processor, error) { return nil, refusal }
	newInput := func(*service.ParsedConfig, *service.Resources) (service.Input, error) { return nil, refusal }
	newOutput := func(*service.ParsedConfig, *service.Resources) (service.Output, int, error) { return nil, 0, refusal }
	return errors.Join(
		environment.RegisterProcessor("command", spec, newProcessor),
		environment.RegisterProcessor("subprocess", spec, newProcessor),
		environment.RegisterInput("subprocess", spec, newInput),
		environment.RegisterOutput("subprocess", spec, newOutput))
}

func refuseDedupe(environment *service.Environment) error {
	return environment.RegisterProcessor("dedupe", service.NewConfigSpec().Field(service.NewAnyField("")),
		func(*service.ParsedConfig, *service.Resources) (service.Processor, error) {
			return nil, errors.New("`dedupe` would drop a message that is repeated after a failure; use the step `deduplication`")
		})
}
