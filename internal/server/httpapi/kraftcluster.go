package httpapi

import (
	"net/http"

	"github.com/labstack/echo/v4"

	"migrator/web"
)

// orKRaftCluster shows the quorum of a named cluster without `zookeeper`, and leaves all
// other requests to next.
func (s *Server) orKRaftCluster(next echo.HandlerFunc) echo.HandlerFunc {
	return func(c echo.Context) error {
		for _, r := range s.opts.Quorums() {
			if r.Name == c.QueryParam("name") {
				return s.drawPage(c, http.StatusOK, "kraft-cluster-page", new(web.NewKRaftClusterPage(r, s.opts.Now())), nil)
			}
		}
		return next(c)
	}
}
