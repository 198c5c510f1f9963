package main

import (
	"fmt"
	"html"
	"strings"
	"time"
	"unicode/utf8"
)

// columns is the width of the terminal in characters.
const columns = 104

// Layout of the terminal, in pixels.
const (
	charWidth  = 8.4
	lineHeight = 20
	baseline   = 15 // From the top of a line to the baseline of its text.
	margin     = 18
)

// Timing of the animation, in seconds.
const (
	pauseAtStart      = 0.5
	typingPerChar     = 0.015
	pauseAfterCommand = 0.2
	pauseAfterOutput  = 0.8
	longestRunTime    = 1 // A command that took longer is shown as taking this long.
)

// A step is a command with its output.
type step struct {
	command, output string
	took            time.Duration
}

// svgFormat is the whole image. Its arguments are [1] width, [2] height, [3] the elements of all lines,
// and [4] width and [5] height of the border.
const svgFormat = `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 %[1]d %[2]d"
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

// render returns the recording: an animated SVG of a terminal that types and runs commands.
func render(steps []step) []byte {
	t := terminal{top: margin, now: pauseAtStart}
	for _, s := range steps {
		t.typeCommand(s.command)
		t.now += pauseAfterCommand + min(s.took.Seconds(), longestRunTime)
		if output := strings.TrimRight(s.output, "\n"); output != "" {
			t.printOutput(output)
			t.now += pauseAfterOutput
		}
	}
	textWidth := columns * charWidth
	width, height := 2*margin+int(textWidth), t.top+margin
	borderWidth, borderHeight := width-1, height-1 // The stroke adds half a pixel on each side.
	return fmt.Appendf(nil, svgFormat, width, height, t.elements.String(), borderWidth, borderHeight)
}

// A terminal collects the SVG elements of its lines, from top to bottom.
type terminal struct {
	elements strings.Builder
	top      int     // The upper edge of the current line, in pixels.
	now      float64 // When the current line appears, in seconds since the start of the animation.
}

// typeCommand adds a command that appears one character at a time.
func (t *terminal) typeCommand(command string) {
	for _, line := range wrap("$ " + command) {
		chars := utf8.RuneCountInString(line)
		duration := float64(chars) * typingPerChar
		t.drawText(line, "command")
		t.drawCover(chars, duration)
		t.now += duration
		t.top += lineHeight
	}
}

// printOutput adds lines that all appear at once.
func (t *terminal) printOutput(output string) {
	for text := range strings.SplitSeq(output, "\n") {
		for _, line := range wrap(strings.TrimRight(text, " ")) {
			t.drawText(line, "output")
			t.top += lineHeight
		}
	}
}

// drawText draws the text of the current line. A CSS animation hides it until t.now.
func (t *terminal) drawText(text, cssClass string) {
	if text == "" {
		return
	}
	width := float64(utf8.RuneCountInString(text)) * charWidth // The attribute textLength enforces this width in every font.
	fmt.Fprintf(&t.elements, `<text class="line %s" x="%d" y="%d" textLength="%.1f"
 xml:space="preserve" style="animation-delay:%.2fs">%s</text>
`, cssClass, margin, t.top+baseline, width, t.now, html.EscapeString(text))
}

// drawCover hides the current line behind a rectangle in the background colour. From t.now, the
// rectangle shrinks by one character at a time, so that the line looks typed.
func (t *terminal) drawCover(chars int, duration float64) {
	fmt.Fprintf(&t.elements, `<rect class="cover" x="%d" y="%d" width="%.1f" height="%d"
 style="animation-delay:%.2fs;animation-duration:%.2fs;animation-timing-function:steps(%d)"/>
`, margin, t.top, float64(chars)*charWidth, lineHeight, t.now, duration, chars)
}

// wrap splits text into lines that fit the terminal.
func wrap(text string) []string {
	var lines []string
	rest := []rune(text)
	for len(rest) > columns {
		var line []rune
		line, rest = cutLine(rest)
		lines = append(lines, string(line))
	}
	return append(lines, string(rest))
}

// cutLine splits a text that is wider than the terminal at the last possible space, and drops that
// space. If there is none, it splits the word.
func cutLine(text []rune) (line, rest []rune) {
	for i := columns; i > 0; i-- {
		if text[i] == ' ' {
			return text[:i], text[i+1:]
		}
	}
	return text[:columns], text[columns:]
}
