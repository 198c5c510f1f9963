package main

import (
	"bytes"
	"html"
	"strings"
	"text/template"
	"time"
)

// Layout of the terminal in the recording. All but columns are in pixels.
const (
	columns    = 104
	charWidth  = 8.4
	lineHeight = 20
	margin     = 18
)

// Timing of the animation, in seconds.
const (
	perChar      = 0.015
	afterCommand = 0.2
	afterOutput  = 0.8
	longestWait  = 1
)

// A step is a command with its output.
type step struct {
	command, output string
	took            time.Duration
}

// A line of the terminal.
type line struct {
	Text string
	// Class is its style.
	Class string
	// Y is its baseline, Top its upper edge.
	Y, Top int
	// Width of the text.
	Width float64
	// At is when the line appears. Typing it lasts Takes seconds, with one step for each of its
	// Chars.
	At, Takes float64
	Chars     int
}

// svg is the template of the recording. CSS animations show each line at its time. A command looks
// typed because a rectangle covers it and shrinks by one character at a time. textLength gives a line
// the same width in every font.
var svg = template.Must(template.New("").Parse(`<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {{.Width}} {{.Height}}"
 width="{{.Width}}" height="{{.Height}}" role="img">
<title>{{.Title}}</title>
<style>
text { font: 14px ui-monospace, SFMono-Regular, Menlo, Consolas, "DejaVu Sans Mono", monospace; white-space: pre; fill: #c9d1d9 }
.command { fill: #fff; font-weight: 600 }
.line { animation: show 1ms backwards }
.cover { fill: #161b22; transform: scaleX(0); transform-box: fill-box; transform-origin: right; animation: type 1s backwards }
@keyframes show { from { visibility: hidden } }
@keyframes type { from { transform: scaleX(1) } }
@media (prefers-reduced-motion: reduce) { .line, .cover { animation: none } }
</style>
<rect width="100%" height="100%" rx="8" fill="#161b22"/>
{{range .Lines}}{{if .Chars}}<text class="line {{.Class}}" x="{{$.Margin}}" y="{{.Y}}" textLength="{{printf "%.1f" .Width}}"
 xml:space="preserve" style="animation-delay:{{printf "%.2f" .At}}s">{{.Text}}</text>
{{end}}{{if .Takes}}<rect class="cover" x="{{$.Margin}}" y="{{.Top}}" width="{{printf "%.1f" .Width}}" height="{{$.LineHeight}}"
 style="animation-delay:{{printf "%.2f" .At}}s;animation-duration:{{printf "%.2f" .Takes}}s;animation-timing-function:steps({{.Chars}})"/>
{{end}}{{end}}<rect x=".5" y=".5" width="{{.InnerWidth}}" height="{{.InnerHeight}}" rx="8" fill="none" stroke="#6e7681"/>
</svg>
`))

// render returns an animated SVG of a terminal. Commands are typed, and long waits are shortened.
func render(steps []step) []byte {
	var lines []line
	now := 0.5
	add := func(text, class string) {
		for _, part := range wrap(text) {
			n := len([]rune(part))
			l := line{Text: html.EscapeString(part), Class: class, Top: margin + len(lines)*lineHeight, Width: float64(n) * charWidth, At: now, Chars: n}
			l.Y = l.Top + lineHeight - 5
			if class == "command" { // Commands are typed, and output appears at once.
				l.Takes = float64(n) * perChar
				now += l.Takes
			}
			lines = append(lines, l)
		}
	}
	for _, s := range steps {
		add("$ "+s.command, "command")
		now += afterCommand + min(s.took.Seconds(), longestWait)
		if output := strings.TrimRight(s.output, "\n"); output != "" {
			for text := range strings.SplitSeq(output, "\n") {
				add(strings.TrimRight(text, " "), "output")
			}
			now += afterOutput
		}
	}
	longest := columns * charWidth
	width, height := 2*margin+int(longest), 2*margin+len(lines)*lineHeight
	var out bytes.Buffer
	err := svg.Execute(&out, map[string]any{
		"Title": "An application team creates a PostgreSQL database and logs in to it", "Lines": lines,
		"Width": width, "Height": height, "InnerWidth": width - 1, "InnerHeight": height - 1, "Margin": margin, "LineHeight": lineHeight,
	})
	if err != nil {
		panic(err) // The template is valid for all texts.
	}
	return out.Bytes()
}

// wrap splits a line that is longer than the terminal is wide, if possible between two words.
func wrap(text string) []string {
	out, rest := []string{}, []rune(text)
	for len(rest) > columns {
		end, next := columns, columns
		for i := columns; i > 0; i-- {
			if rest[i] == ' ' {
				end, next = i, i+1
				break
			}
		}
		out, rest = append(out, string(rest[:end])), rest[next:]
	}
	return append(out, string(rest))
}
