// Package template renders values that contain other values of a KV secret, such as connection
// strings.
//
// It supports a part of text/template: text, {{ .key }}, {{ index . "key" }} and a list of
// functions. Without conditions, loops and definitions, the template of a tenant cannot use much
// CPU time or memory. Errors do not contain values or parts of the template.
package template

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"text/template"
	"text/template/parse"
)

// Maximum sizes in bytes. maxOutput is also the limit for the results of functions.
const (
	maxTemplate = 16 << 10
	maxOutput   = 256 << 10
)

// ErrExecute is the error of a valid template that cannot be executed.
var ErrExecute = errors.New("template cannot be executed: a key that it names is missing, an argument has the wrong type, or the output is too large")

var errTooLarge = errors.New("output is too large")

// Render executes a template with values by key. A valid template can only fail with ErrExecute.
func Render(text string, data map[string]string) (string, error) {
	t, err := compile(text)
	if err != nil {
		return "", err
	}
	var out output
	if err := t.Execute(&out, data); err != nil {
		return "", ErrExecute
	}
	return out.String(), nil
}

// output stops the execution if it is too large.
type output struct{ strings.Builder }

func (o *output) Write(p []byte) (int, error) {
	if o.Len()+len(p) > maxOutput {
		return 0, errTooLarge
	}
	return o.Builder.Write(p)
}

func compile(text string) (*template.Template, error) {
	if text == "" || len(text) > maxTemplate {
		return nil, fmt.Errorf("template must have 1 to %d bytes", maxTemplate)
	}
	// The parser does not know the built-in functions, such as printf.
	trees, err := parse.Parse("t", text, "", "", functions)
	if err != nil {
		return nil, fmt.Errorf("template does not parse%s", line(err))
	}
	tree := trees["t"]
	if len(trees) != 1 || tree == nil {
		return nil, errors.New("template must not define other templates")
	}
	if !all(tree.Root.Nodes, allowed) {
		return nil, fmt.Errorf(`template may only use {{ .key }}, {{ index . "key" }} and the functions %s`, functionNames)
	}
	t, err := template.New("t").Funcs(functions).Option("missingkey=error").AddParseTree("t", tree)
	if err != nil {
		return nil, errors.New("template cannot be compiled")
	}
	return t, nil
}

var lineNumber = regexp.MustCompile(`^template: t:(\d+)`)

// line returns the line number of a parse error.
func line(err error) string {
	if m := lineNumber.FindStringSubmatch(err.Error()); m != nil {
		return " at line " + m[1]
	}
	return ""
}

func allowed(n parse.Node) bool {
	switch n := n.(type) {
	case *parse.TextNode, *parse.CommentNode:
		return true
	case *parse.ActionNode:
		return allowed(n.Pipe)
	case *parse.PipeNode:
		return len(n.Decl) == 0 && all(n.Cmds, allowedCommand)
	default:
		return false
	}
}

// allowedCommand reports whether a command is a .key, a pipeline in parentheses or a function call.
func allowedCommand(c *parse.CommandNode) bool {
	switch first := c.Args[0].(type) {
	case *parse.FieldNode:
		return len(first.Ident) == 1 && len(c.Args) == 1
	case *parse.PipeNode:
		return len(c.Args) == 1 && allowed(first)
	case *parse.IdentifierNode:
		return all(c.Args[1:], allowedArgument)
	default:
		return false
	}
}

func allowedArgument(n parse.Node) bool {
	switch n := n.(type) {
	case *parse.DotNode, *parse.StringNode:
		return true
	case *parse.FieldNode:
		return len(n.Ident) == 1 // .key, but not .key.field
	case *parse.PipeNode:
		return allowed(n)
	default:
		return false
	}
}

func all[T any](items []T, ok func(T) bool) bool {
	return !slices.ContainsFunc(items, func(item T) bool { return !ok(item) })
}
