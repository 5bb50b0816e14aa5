package where_test

import (
	"errors"
	"strings"
	"testing"
	"time"

	"wheelwright.dev/wheelwright/hub/change/where"
)

var shop = where.Space{
	Slug: "shop-prod", SpaceID: "1f2e", CreatedAt: time.Date(2026, 2, 18, 0, 0, 0, 0, time.UTC),
	Labels:      map[string]string{"Stage": "Production", "Region": "eu-west", "Tier": "eu-west", "example.com/canary": "true", "Weight": "10"},
	Annotations: map[string]string{"owner": "O'Neill"},
}

func TestExpressionsSelectSpaces(t *testing.T) {
	for expression, want := range map[string]bool{
		"Labels.Stage = 'Production'":                                    true,
		"Labels.Stage = 'production'":                                    false,
		"Labels.Stage != 'Staging'":                                      true,
		"Labels.Absent != 'Staging'":                                     false, // like NULL in SQL
		"Labels.Stage = 'Production' AND Slug = 'shop-prod'":             true,
		"Labels.Stage = 'Production' and Slug = 'other'":                 false,
		"Labels.Region = Labels.Tier":                                    true,
		"Labels.Region LIKE 'eu-%'":                                      true,
		"Labels.Region LIKE 'eu_west'":                                   true,
		"Labels.Region LIKE 'eu'":                                        false,
		"Labels.Region NOT LIKE 'us-%'":                                  true,
		"Labels.Region ILIKE 'EU-%'":                                     true,
		"Labels.Region ~~ 'eu-%'":                                        true,
		"Labels.Region !~~ 'eu-%'":                                       false,
		"Labels.Region ~ '^eu-(west|east)$'":                             true,
		"Labels.Region ~* 'WEST'":                                        true,
		"Labels.Region !~ 'west'":                                        false,
		"Labels.Region !~* 'WEST'":                                       false,
		"Labels.Stage IN ('Staging', 'Production')":                      true,
		"Labels.Stage NOT IN ('Staging','Production')":                   false,
		"Labels.Absent IS NULL":                                          true,
		"Labels.Stage IS NOT NULL":                                       true,
		"Labels.example.com/canary IS TRUE":                              true,
		"Labels.example.com/canary IS NOT FALSE":                         true,
		"Labels.Absent IS FALSE":                                         false,
		"UpstreamSpaceID IS NULL":                                        true,
		"Labels ? 'Stage'":                                               true,
		"Labels ? 'stage'":                                               false,
		"LEN(Labels) > 0":                                                true,
		"LEN(Slug) = 9":                                                  true,
		"LEN(Labels.Absent) = 0":                                         true,
		"Slug >= 'shop' AND Slug < 'shoq'":                               true,
		"CreatedAt > '2026-02-17T23:16:34' AND CreatedAt < '2027-01-01'": true,
		"Annotations.owner = 'O''Neill'":                                 true,
		"Labels.Weight = 10":                                             true,
		"Labels.Weight > 9":                                              true,
		"Labels.Weight > '9'":                                            false,
		"Labels.Stage > 9":                                               true, // as text
	} {
		parsed, err := where.Parse(expression)
		if err != nil {
			t.Errorf("%s: %v", expression, err)
			continue
		}
		if got := parsed.Matches(shop); got != want {
			t.Errorf("%s: %t", expression, got)
		}
	}
}

// Each error names the column, and what to write instead.
func TestParseErrors(t *testing.T) {
	for expression, want := range map[string]string{
		"":                          "column 1: a comparison is expected",
		"Labels.Stage":              "column 13: an operator is expected",
		"Labels.Stage =":            "column 15: a value is expected",
		"Labels.Stage = Production": "column 16: put the value in single quotes: 'Production'",
		`Labels.Stage = "x"`:        "column 16: use single quotes",
		"Labels.Stage = 'x":         "column 16: the quote is not closed",
		"Label.Stage = 'x'":         "column 1: there is no attribute Label: did you mean Labels?",
		"Labels.Stage = 'a' OR Labels.Stage = 'b'": "column 20: OR is not supported: use IN",
		"(Labels.Stage = 'a')":                     "column 1: parentheses are not supported",
		"Labels.Stage = 'a' Slug = 'b'":            "column 20: AND is expected",
		"Labels.Stage = 'a' AND":                   "column 23: a comparison is expected",
		"Labels.Stage IN 'a'":                      "column 17: a list is expected",
		"Labels.Stage IN ('a' 'b')":                "column 22: a comma or ) is expected",
		"Labels.Stage ~ '('":                       "column 16: the regular expression cannot be read",
		"Slug ~ '(abc){1000}'":                     "column 8: the regular expression cannot be read: it is longer than",
		"Labels.Stage IS 'a'":                      "column 17: NULL, TRUE or FALSE",
		"Labels.Stage NOT = 'a'":                   "column 18: LIKE, ILIKE or IN",
		"Slug.X = 'a'":                             "column 1: Slug has no parts",
		"Labels. = 'a'":                            "column 1: the name of a label is missing",
		"Labels > 'a'":                             "column 8: Labels has many values",
		"Slug ; 'a'":                               "column 6: ';' is not expected",
		"LEN(Slug > 1":                             "the parenthesis of LEN is not closed",
		"LEN(LEN(Slug)) > 1":                       "column 5: LEN takes the name of an attribute",
		strings.Repeat("LEN(", 2<<20):              "column 2001: an expression has at most 2000 characters",
		"LEN(Slug) > 'a'":                          "a number is expected",
		"CreatedAt > 'soon'":                       "a time is expected",
		"'a' = Slug":                               "column 1: the name of an attribute is expected",
		"Ünicode = 'a'":                            "column 1:",
	} {
		_, err := where.Parse(expression)
		syntaxErr := (*where.Error)(nil)
		if !errors.As(err, &syntaxErr) || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %s", expression, err, want)
		}
	}
}

func FuzzParse(f *testing.F) {
	f.Add("Labels.Stage = 'Production' AND LEN(Slug) > 3")
	f.Add("Labels.Stage IN ('a', 'b') AND Labels.X IS NOT NULL")
	f.Fuzz(func(t *testing.T, expression string) {
		parsed, err := where.Parse(expression)
		if err != nil {
			if syntaxErr := (*where.Error)(nil); !errors.As(err, &syntaxErr) || syntaxErr.Position < 1 {
				t.Errorf("%q: %v", expression, err)
			}
			return
		}
		parsed.Matches(shop)
		parsed.Matches(where.Space{})
	})
}
