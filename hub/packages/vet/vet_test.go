package vet_test

import (
	"os"
	"strings"
	"testing"

	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/hub/packages/render"
	"wheelwright.dev/wheelwright/hub/packages/vet"
	"wheelwright.dev/wheelwright/shared/evaluate"
)

func TestMain(m *testing.M) {
	evaluate.ServeIfWorker()
	os.Exit(m.Run())
}

func read(t *testing.T, name string) string {
	t.Helper()
	text, err := os.ReadFile("../../../examples/quickstart/" + name)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func TestVetReportsInvalidApplications(t *testing.T) {
	evaluator := evaluate.New(evaluate.Options{Size: 1})
	defer evaluator.Close()
	runtime := vet.Runtime{Checker: evaluator}
	files := content.Files{
		"Kptfile":          "apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: shop\npipeline:\n  validators:\n  - image: cue-vet\n",
		"definition.yaml":  read(t, "definition.yaml"),
		"application.yaml": read(t, "application.yaml"),
	}
	if _, status, err := render.Render(t.Context(), files, runtime); err != nil {
		t.Fatalf("%v: %+v", err, status)
	}
	files["application.yaml"] = strings.Replace(files["application.yaml"], "image:", "picture:", 1)
	_, status, err := render.Render(t.Context(), files, runtime)
	if err == nil || !strings.Contains(err.Error(), "cue-vet: the hub would refuse Applications") {
		t.Fatal(err)
	}
	if results := status.Result.Items[0].Results; len(results) == 0 || results[0].ResourceRef.Kind != "Application" || results[0].File.Path != "application.yaml" {
		t.Errorf("the results are %+v", results)
	}
	files["application.yaml"] = strings.ReplaceAll(files["application.yaml"], "type: webservice", "type: website") // not built in
	if _, _, err := render.Render(t.Context(), files, runtime); err == nil || !strings.Contains(err.Error(), "website does not exist") {
		t.Errorf("without the definition: %v", err)
	}
}
