package cli

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"regexp"
	"strconv"
	"strings"
	"text/tabwriter"
	"unicode"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/yaml"
)

func (c *command) withOutput(cmd *cobra.Command) *cobra.Command {
	cmd.Flags().StringVarP(&c.output, "output", "o", "", "Output format: json. Default: text.")
	return cmd
}

func (c *command) printf(format string, args ...any) { _, _ = fmt.Fprintf(c.Out, format, args...) }

// notef prints a line of progress or a warning, which is not a part of the result.
func (c *command) notef(format string, args ...any) {
	_, _ = fmt.Fprintf(c.ErrOut, format+"\n", args...)
}

// print prints a result in the format of --output.
func (c *command) print(result any, printText func()) error {
	if c.output == "" {
		printText()
		return nil
	}
	e := json.NewEncoder(c.Out)
	e.SetIndent("", "  ")
	e.SetEscapeHTML(false)
	return e.Encode(result)
}

// printAndExit is like print, and returns the exit code for a problem if the command found one.
func (c *command) printAndExit(result any, problemFound bool, printText func()) error {
	if err := c.print(result, printText); err != nil {
		return err
	}
	if problemFound {
		return exit(exitProblem)
	}
	return nil
}

func newManifest(gvk schema.GroupVersionKind, name string, spec map[string]any) *unstructured.Unstructured {
	return &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": gvk.GroupVersion().String(), "kind": gvk.Kind, "metadata": map[string]any{"name": name}, "spec": spec,
	}}
}

func (c *command) printManifest(u *unstructured.Unstructured) error {
	b, err := yaml.Marshal(u.Object)
	c.printf("---\n%s", b)
	return err
}

// A cell is a value in a table, with the title of its column.
type cell struct{ column, text string }

// printTable prints rows with the same columns. Empty cells are "-".
func printTable(out io.Writer, rows [][]cell) {
	w := tabwriter.NewWriter(out, 0, 0, 3, ' ', 0)
	for i, row := range rows {
		var header, texts []string
		for _, cell := range row {
			header = append(header, strings.ToUpper(cell.column))
			texts = append(texts, cmp.Or(printable(cell.text), "-"))
		}
		if i == 0 {
			_, _ = fmt.Fprintln(w, strings.Join(header, "\t"))
		}
		_, _ = fmt.Fprintln(w, strings.Join(texts, "\t"))
	}
	_ = w.Flush()
}

// controlCharacters matches control characters and Unicode line breaks, except tab and newline. Text
// from a database could use them to send commands to the terminal, or to end a YAML comment.
var controlCharacters = regexp.MustCompile(`[^\P{Cc}\t\n]|\p{Zl}|\p{Zp}`)

// printable quotes a name that could change other lines of the terminal. Users can choose the names
// of databases, with almost all characters.
func printable(name string) string {
	if strings.ContainsFunc(name, func(r rune) bool { return !unicode.IsPrint(r) }) {
		return strconv.Quote(name)
	}
	return name
}

// humanBytes returns a size such as 12Mi.
func humanBytes(n int64) string {
	for _, unit := range []string{"", "Ki", "Mi"} {
		if n < 10*1024 {
			return strconv.FormatInt(n, 10) + unit
		}
		n /= 1024
	}
	return fmt.Sprintf("%dGi", n)
}
