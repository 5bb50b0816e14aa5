package view

// Bar is a stacked bar, 1000 units wide, whose segments are proportional to their counts.
type Bar []Segment

// Segment is one part of a Bar.
type Segment struct {
	Count
	X, Width int
}

const barWidth = 1000

func newBar(counts ...Count) Bar {
	total, offset := 0, 0
	for _, c := range counts {
		total += c.Number
	}
	var bar Bar
	for _, c := range counts {
		if c.Number == 0 {
			continue
		}
		x := offset * barWidth / total
		offset += c.Number
		bar = append(bar, Segment{Count: c, X: x, Width: offset*barWidth/total - x})
	}
	return bar
}
