"""Find illegible text in gnuplot's SVG files. As a program, it checks the files that its arguments name."""
import html
import itertools
import math
import pathlib
import re
import sys

# Character widths of DejaVu Sans, in em. All others are close to 0.63.
WIDTHS = {character: width for width, characters in {
    0.28: "'ijlIJ", 0.32: " ,.", 0.35: "/:;f-", 0.4: "()[]t!r", 0.52: "*_sz?", 0.58: "cLFkvxy", 0.61: "PTYaoe",
    0.75: "UHNDGOQ", 0.84: "w#+<=>M", 0.97: "%mW"}.items() for character in characters}
TEXT = re.compile(r'<g transform="translate\(([-\d.]+),([-\d.]+)\)(?: rotate\(([-\d.]+)\))?"([^>]*)>\s*<text(.*?)</text>', re.S)
SMALLEST = 10  # pixels


def texts(svg):
    """Yield each text with its font size and its four corners, as complex numbers."""
    for x, y, angle, attributes, body in TEXT.findall(svg):
        text = html.unescape(re.sub(r"<[^>]*>", "", "<" + body)).strip()
        size = float(re.search(r'font-size="([\d.]+)"', attributes)[1])
        width = size * sum(WIDTHS.get(character, 0.63) for character in text) * (1.13 if '"bold"' in attributes + body else 1)
        left = -width * (0.5 if '"middle"' in attributes else '"end"' in attributes)
        turn = math.e ** (1j * math.radians(float(angle or 0)))
        corners = ((left, -0.76), (left + width, -0.76), (left + width, 0.15), (left, 0.15))
        if text:
            yield text, size, [complex(float(x), float(y)) + complex(along, size * up) * turn for along, up in corners]


def overlap(first, second):
    """Two rectangles overlap unless a line parallel to one of their edges separates them."""
    for edge in (first[2] - first[1], first[1] - first[0], second[2] - second[1], second[1] - second[0]):
        a, b = ([(corner / edge).real for corner in box] for box in (first, second))
        if max(a) <= min(b) or max(b) <= min(a):
            return False
    return True


def problems(svg):
    width, height = map(float, re.search(r'viewBox="0 0 ([\d.]+) ([\d.]+)"', svg).groups())
    found = sorted(texts(svg), key=lambda each: min(corner.imag for corner in each[2]))
    for index, (text, size, box) in enumerate(found):
        if size < SMALLEST:
            yield f"{text!r} is only {size} pixels high"
        if not all(0 <= corner.real <= width and 0 <= corner.imag <= height for corner in box):
            yield f"{text!r} is cut off"
        bottom = max(corner.imag for corner in box)
        for other, _, near in itertools.takewhile(lambda each: min(c.imag for c in each[2]) < bottom, found[index + 1:]):
            if overlap(box, near):
                yield f"{text!r} overlaps {other!r}"


if __name__ == "__main__":
    lines = [f"{path}: {problem}" for path in sys.argv[1:] for problem in problems(pathlib.Path(path).read_text("utf-8"))]
    sys.exit("\n".join(lines) or None)
