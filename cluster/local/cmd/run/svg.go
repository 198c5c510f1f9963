package main

import (
	"fmt"
	"html"
	"strings"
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

// svg is the format of the recording. Its arguments are width, height, the lines, and the size of the
// border. CSS animations show each line at its time. A command looks typed because a rectangle covers
// it and shrinks by one character at a time.
const svg = `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 %[1]d %[2]d"
 width="%[1]d" height="%[2]d" role="img">
<title>An application team creates a PostgreSQL database and logs in to it</title>
<style>
text { font: 14px ui-monospace, SFMono-Regular, Menlo, Consolas, "DejaVu Sans Mono", monospace; white-space: pre; fill: #c9d1d9 }
.command { fill: #fff; font-weight: 600 }
.line { animation: show 1ms backwards }
.cover { fill: #161b22; transform: scaleX(0); transform-box: fill-box; transform-origin: right; animation: type 1s backwards }
@keyframes show { from { visibility: hidden } }
@keyframes type { from { transform: scaleX(1) } }
@media (prefers-reduced-motion: reduce) { .line, .cover { animation: none } }
</style>
<rect width="100%%" height="100%%" rx="8" fill="#161b22"/>
%[3]s<rect x=".5" y=".5" width="%[4]d" height="%[5]d" rx="8" fill="none" stroke="#6e7681"/>
</svg>
`

// render returns an animated SVG of a terminal. Commands are typed, and long waits are shortened.
func render(steps []step) []byte {
	var lines strings.Builder
	top, delay := margin, 0.5 // The upper edge of the next line, and the seconds until it appears.
	add := func(text, class string) {
		for _, line := range wrap(text) {
			chars := len([]rune(line))
			width := float64(chars) * charWidth // The attribute textLength enforces this width in every font.
			if chars > 0 {
				fmt.Fprintf(&lines, `<text class="line %s" x="%d" y="%d" textLength="%.1f"
 xml:space="preserve" style="animation-delay:%.2fs">%s</text>
`, class, margin, top+lineHeight-5, width, delay, html.EscapeString(line))
			}
			if class == "command" { // Commands are typed, and output appears at once.
				typing := float64(chars) * perChar
				fmt.Fprintf(&lines, `<rect class="cover" x="%d" y="%d" width="%.1f" height="%d"
 style="animation-delay:%.2fs;animation-duration:%.2fs;animation-timing-function:steps(%d)"/>
`, margin, top, width, lineHeight, delay, typing, chars)
				delay += typing
			}
			top += lineHeight
		}
	}
	for _, s := range steps {
		add("$ "+s.command, "command")
		delay += afterCommand + min(s.took.Seconds(), longestWait)
		if output := strings.TrimRight(s.output, "\n"); output != "" {
			for text := range strings.SplitSeq(output, "\n") {
				add(strings.TrimRight(text, " "), "output")
			}
			delay += afterOutput
		}
	}
	longest := columns * charWidth
	width, height := 2*margin+int(longest), top+margin
	return fmt.Appendf(nil, svg, width, height, lines.String(), width-1, height-1)
}

// wrap splits a line that is longer than the terminal is wide, if possible between two words.
func wrap(text string) []string {
	out, rest := []string{}, []rune(text)
	for len(rest) > columns {
		end, next := columns, columns // Where this line ends, and where the next one starts.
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
