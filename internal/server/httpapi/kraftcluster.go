package httpapi

import (
	"bytes"
	"net/http"

	"github.com/labstack/echo/v4"

	"migrator/web"
)

// orKRaftCluster shows the quorum of a named cluster without `zookeeper`, and leaves all
// other requests to next.
func (s *Server) orKRaftCluster(next echo.HandlerFunc) echo.HandlerFunc {
	return func(c echo.Context) error {
		for _, r := range s.opts.Quorums() {
			if r.Name != c.QueryParam("name") {
				continue
			}
			page := web.NewKRaftClusterPage(r, s.opts.Now())
			page.SetReader(s.readerOf(c, nil).Reader)
			var out bytes.Buffer
			if err := s.page.Draw(&out, "kraft-cluster-page", page); err != nil {
				return err
			}
			return c.HTMLBlob(http.StatusOK, out.Bytes())
		}
		return next(c)
	}
}
