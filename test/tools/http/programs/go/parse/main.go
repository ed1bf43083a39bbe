// parse v3|kubernetes FILE...: prints the documents in each file as JSON, with gopkg.in/yaml.v3 or the parser of kubectl and Helm.
package main

import (
	"encoding/json"
	"fmt"
	"os"
	"strings"
	"time"

	v3 "gopkg.in/yaml.v3"
	kubernetes "sigs.k8s.io/yaml"
)

func main() {
	var all []any
	for _, path := range os.Args[2:] {
		content, err := os.ReadFile(path)
		check(path, err)
		parts, parse := []string{string(content)}, json.Unmarshal
		if strings.HasSuffix(path, ".jsonl") {
			parts = strings.Split(strings.TrimSpace(parts[0]), "\n")
		} else if strings.HasSuffix(path, ".yaml") {
			parts, parse = strings.Split(parts[0], "\n---\n"), v3.Unmarshal
			if os.Args[1] == "kubernetes" {
				parse = func(text []byte, into any) error { return kubernetes.Unmarshal(text, into) }
			}
		}
		documents := make([]any, len(parts))
		for at, part := range parts {
			check(path, parse([]byte(part), &documents[at]))
		}
		all = append(all, plain(documents))
	}
	check("output", json.NewEncoder(os.Stdout).Encode(all))
}

// plain marks what JSON would turn into a text.
func plain(value any) any {
	switch typed := value.(type) {
	case []any:
		for at, item := range typed {
			typed[at] = plain(item)
		}
	case map[string]any:
		for key, field := range typed {
			typed[key] = plain(field)
		}
	case map[any]any, time.Time:
		return fmt.Sprint("no text: ", value)
	}
	return value
}

func check(place string, err error) {
	if err != nil {
		panic(fmt.Errorf("%s: %w", place, err))
	}
}
