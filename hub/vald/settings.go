package vald

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"
	"gopkg.in/inf.v0"
	"k8s.io/apimachinery/pkg/util/validation"
)

func boolSetting(target *bool) func(string) error {
	return func(value string) (err error) {
		if *target, err = strconv.ParseBool(value); err != nil {
			return errors.New("it must be true or false")
		}
		return nil
	}
}

// intSetting parses an integer between 1 and maximum.
func intSetting(target *int64, maximum int64) func(string) error {
	return func(value string) (err error) {
		if *target, err = strconv.ParseInt(value, 10, 64); err != nil || *target < 1 || *target > maximum {
			return fmt.Errorf("it must be a whole number from 1 to %d", maximum)
		}
		return nil
	}
}

func stringSetting(target *string, check func(string) error) func(string) error {
	return func(value string) error {
		*target = value
		return check(value)
	}
}

func oneOf(values ...string) func(string) error {
	return func(value string) error {
		if !slices.Contains(values, value) {
			return fmt.Errorf("it must be one of %s", strings.Join(values, ", "))
		}
		return nil
	}
}

func objectName(value string) error {
	if len(validation.IsDNS1123Subdomain(value)) > 0 {
		return errors.New("it must be the name of an object: lower-case letters, digits, '-' and '.'")
	}
	return nil
}

func labelPrefix(value string) error {
	if value != "" && len(validation.IsDNS1123Subdomain(value)) > 0 {
		return errors.New("it must be the prefix of a label, such as vald.vdaas.org")
	}
	return nil
}

var podsOrPercentPattern = regexp.MustCompile(`^[0-9]{1,9}%?$`)

func podsOrPercent(value string) error {
	if !podsOrPercentPattern.MatchString(value) {
		return errors.New("it must be a number of pods, such as 1, or a percentage, such as 30%")
	}
	return nil
}

var ratioPattern = regexp.MustCompile(`^[0-9]{1,9}(\.[0-9]{1,9})?$`)

func (c *Config) readVolumeRatio(value string) error {
	ratio, ok := new(inf.Dec).SetString(value)
	if !ratioPattern.MatchString(value) || !ok || ratio.Sign() <= 0 {
		return errors.New("it must be a number above 0, such as 1.5")
	}
	c.VolumeRatio = ratio
	return nil
}

// readAnnotations parses all values as strings, including yes and 1.10.
func (c *Config) readAnnotations(value string) error {
	if err := yaml.Unmarshal([]byte(value), &c.IngressAnnotations); err != nil {
		return errors.New("it must be a map of strings in YAML, such as {example.com/a: b}")
	}
	for key := range c.IngressAnnotations {
		if len(validation.IsQualifiedName(strings.ToLower(key))) > 0 {
			return fmt.Errorf("%q cannot be an annotation", key)
		}
	}
	return nil
}
