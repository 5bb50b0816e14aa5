package offline

import (
	"context"
	"fmt"
	"os"
)

// TestOptions configures Test.
type TestOptions struct {
	// Definitions is the folder of definitions, with cases beside them.
	Definitions string
	// Update rewrites the expectations of failing cases.
	Update bool
}

// CaseResult is the result of one test case.
type CaseResult struct {
	// File of the case within the folder.
	File string
	// Failures has one possibly multi-line message per mismatch. It is empty if the case passed.
	Failures []string
	// Updated is set if the expectations were rewritten.
	Updated bool
}

// Test runs the test cases of all definitions, in path order. It returns an error only if the folder cannot be read or
// a case cannot be updated.
func (b *Workbench) Test(ctx context.Context, options TestOptions) ([]CaseResult, error) {
	folder, err := os.OpenRoot(options.Definitions)
	if err != nil {
		return nil, fmt.Errorf("opening the folder of definitions: %w", err)
	}
	defer folder.Close()
	definitions := newLibrary(folder.FS())
	locations, _, err := definitions.inventory()
	if err != nil {
		return nil, err
	}
	var results []CaseResult
	for _, loc := range locations {
		files, err := definitions.caseFiles(loc)
		if err != nil {
			return nil, err
		}
		for _, file := range files {
			result := CaseResult{File: file}
			testCase, err := definitions.readCase(file, loc)
			if err != nil {
				result.Failures = []string{err.Error()}
				results = append(results, result)
				continue
			}
			got := b.runCase(ctx, definitions, testCase)
			if result.Failures = got.mismatches(testCase.Expect); options.Update && len(result.Failures) > 0 {
				if err := updateCase(folder, file, got.expectation(testCase)); err != nil {
					return nil, err
				}
				result = CaseResult{File: file, Updated: true}
			}
			results = append(results, result)
		}
	}
	return results, nil
}

// caseOutput is the actual result of a case.
type caseOutput struct {
	err     error
	outputs []any
	// waiting are the outputs that wait for others.
	waiting []string
	// status is nil unless the case uses it.
	status *Status
}

// runCase renders a case, as Render does with files.
func (b *Workbench) runCase(ctx context.Context, definitions library, testCase *goldenCase) caseOutput {
	work, err := newWork(definitions, testCase.component(), "", testCase.Context)
	if err != nil {
		return caseOutput{err: err}
	}
	result, err := b.render(ctx, definitions, work)
	if err != nil {
		return caseOutput{err: err}
	}
	got := caseOutput{outputs: []any{}, waiting: result.Waiting()}
	for _, object := range result.Objects {
		got.outputs = append(got.outputs, object.Object.Object)
	}
	if testCase.Status == nil && !testCase.Expect.wantsStatus() {
		return got
	}
	if testCase.Status != nil {
		result.work.Context = work.Context.With(map[string]any{"status": testCase.Status})
	}
	got.status, got.err = result.Status(ctx, "")
	return got
}
