package commands

import (
	"fmt"
	"net"
	"net/http"
	"os/exec"
	"runtime"
	"strconv"

	"github.com/spf13/cobra"

	"wheelwright.dev/wheelwright/cli/terminal"
	"wheelwright.dev/wheelwright/dashboard"
	"wheelwright.dev/wheelwright/internal/platform/posix"
)

func dashboardCommand() *cobra.Command {
	var hubContext, namespace string
	var port int
	var noOpen bool
	command := &cobra.Command{
		Use:   "dashboard",
		Short: "Show the fleet in a browser",
		Long: `Show the fleet in a browser.

The page runs on this machine, only for you, with the permissions of your kubeconfig.
It shows the namespace of the kubeconfig's context if you may not see all of them.`,
		Args: cobra.NoArgs,
		RunE: func(command *cobra.Command, _ []string) error {
			hub, err := clusterClient(hubContext)
			if err != nil {
				return err
			}
			ctx := command.Context()
			var viewer *dashboard.Viewer
			if err := terminal.WhileSlow(command.ErrOrStderr(), "reading the hub", func() (err error) {
				viewer, err = dashboard.NewViewer(ctx, hub, namespace)
				return err
			}); err != nil {
				return err
			}
			pages, err := dashboard.HandlerWithDiffs(ctx, func(*http.Request) (*dashboard.Viewer, error) { return viewer, nil })
			if err != nil {
				return err
			}
			listener, err := net.Listen("tcp", net.JoinHostPort("127.0.0.1", strconv.Itoa(port)))
			if err != nil {
				return fmt.Errorf("listening: %w; choose another --port", err)
			}
			local := dashboard.NewLocal(listener.Addr().String())
			fmt.Fprintf(command.OutOrStdout(), "The dashboard runs until you press Ctrl-C. Open it with this link, and do not share it:\n\n  %s\n\n", local.Link("/"))
			if !noOpen {
				openBrowser(local.LinkOnce("/"))
			}
			return dashboard.Serve(ctx, listener, local.Handler(pages))
		},
	}
	flags := command.Flags()
	flags.StringVar(&hubContext, "context", "", "context of the hub in the kubeconfig")
	flags.StringVarP(&namespace, "namespace", "n", "default", "namespace to show if you cannot list all namespaces")
	flags.IntVar(&port, "port", 0, "local port; default: a free one")
	flags.BoolVar(&noOpen, "no-open", false, "print the link without opening a browser")
	return command
}

// openBrowser opens a link in the default browser, on a best-effort basis.
func openBrowser(link string) {
	opener := map[string]string{"darwin": "open", "linux": "xdg-open"}[runtime.GOOS]
	if opener == "" {
		return
	}
	browser := exec.Command(opener, link)
	browser.SysProcAttr = posix.NewSession() // keep Ctrl-C from reaching the browser
	_ = browser.Start()                      // the link is also printed
}
