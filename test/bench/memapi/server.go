package memapi

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// A Resource is an API resource to serve.
type Resource struct {
	Group, Version, Plural, Kind string
	ClusterScoped                bool
}

func (r Resource) path() string {
	if r.Group == "" {
		return "/api/" + r.Version
	}
	return "/apis/" + r.Group + "/" + r.Version
}

func (r Resource) apiVersion() string {
	if r.Group == "" {
		return r.Version
	}
	return r.Group + "/" + r.Version
}

// A Server is a running in-memory API server.
type Server struct {
	http      *httptest.Server
	store     *store
	resources []Resource
}

// Start serves the resources on a loopback port.
func Start(resources ...Resource) *Server {
	s := &Server{store: &store{collections: map[string]*collection{}}, resources: resources}
	mux := http.NewServeMux()
	s.discover(mux)
	for _, r := range resources {
		s.serve(mux, r)
	}
	s.http = httptest.NewServer(mux)
	return s
}

// URL returns the server's base URL.
func (s *Server) URL() string { return s.http.URL }

// Close ends all watches and stops the server.
func (s *Server) Close() {
	s.http.CloseClientConnections()
	s.http.Close()
}

// Add stores an object directly, including its status.
func (s *Server) Add(plural string, value any) error {
	text, err := json.Marshal(value)
	if err != nil {
		return fmt.Errorf("cannot encode an object: %w", err)
	}
	o, err := decode(text)
	if err != nil {
		return err
	}
	_, err = s.store.create(plural, o)
	return err
}

// Restore stores an object with its own uid and timestamps. It does not copy o, so objects
// can share everything but the map of their metadata. The caller must not change it.
func (s *Server) Restore(plural string, o map[string]any) {
	s.store.mu.Lock()
	defer s.store.mu.Unlock()
	s.store.commit(plural, "ADDED", o)
}

// Writes returns the number of updates, patches and deletions of a resource.
func (s *Server) Writes(plural string) int {
	s.store.mu.Lock()
	defer s.store.mu.Unlock()
	return s.store.collection(plural).writes
}

func (s *Server) discover(mux *http.ServeMux) {
	groups := map[string]metav1.APIGroup{}
	lists := map[string]*metav1.APIResourceList{}
	for _, r := range s.resources {
		gv := metav1.GroupVersionForDiscovery{GroupVersion: r.apiVersion(), Version: r.Version}
		groups[r.Group] = metav1.APIGroup{
			TypeMeta: metav1.TypeMeta{Kind: "APIGroup", APIVersion: "v1"}, Name: r.Group, Versions: []metav1.GroupVersionForDiscovery{gv}, PreferredVersion: gv,
		}
		l := lists[r.path()]
		if l == nil {
			l = &metav1.APIResourceList{TypeMeta: metav1.TypeMeta{Kind: "APIResourceList", APIVersion: "v1"}, GroupVersion: gv.GroupVersion}
			lists[r.path()] = l
		}
		l.APIResources = append(l.APIResources, metav1.APIResource{
			Name: r.Plural, SingularName: strings.ToLower(r.Kind), Kind: r.Kind, Namespaced: !r.ClusterScoped,
			Verbs: metav1.Verbs{"get", "list", "watch", "create", "update", "patch", "delete"},
		})
	}
	delete(groups, "") // The core group is served under /api.
	all := metav1.APIGroupList{TypeMeta: metav1.TypeMeta{Kind: "APIGroupList", APIVersion: "v1"}}
	for _, name := range slices.Sorted(maps.Keys(groups)) {
		g := groups[name]
		all.Groups = append(all.Groups, g)
		mux.HandleFunc("GET /apis/"+name, func(w http.ResponseWriter, _ *http.Request) { writeJSON(w, http.StatusOK, g) })
	}
	mux.HandleFunc("GET /apis", func(w http.ResponseWriter, _ *http.Request) { writeJSON(w, http.StatusOK, all) })
	mux.HandleFunc("GET /api", func(w http.ResponseWriter, _ *http.Request) {
		writeJSON(w, http.StatusOK, metav1.APIVersions{TypeMeta: metav1.TypeMeta{Kind: "APIVersions"}, Versions: []string{"v1"}})
	})
	for path, l := range lists {
		mux.HandleFunc("GET "+path, func(w http.ResponseWriter, _ *http.Request) { writeJSON(w, http.StatusOK, l) })
	}
}

func (s *Server) serve(mux *http.ServeMux, r Resource) {
	objectPath := r.path() + "/namespaces/{namespace}/" + r.Plural + "/{name}"
	if r.ClusterScoped {
		objectPath = r.path() + "/" + r.Plural + "/{name}"
	} else {
		mux.HandleFunc("POST "+r.path()+"/namespaces/{namespace}/"+r.Plural, func(w http.ResponseWriter, req *http.Request) { s.create(w, req, r) })
		mux.HandleFunc("GET "+r.path()+"/namespaces/{namespace}/"+r.Plural, func(w http.ResponseWriter, req *http.Request) { s.list(w, req, r) })
	}
	mux.HandleFunc("GET "+r.path()+"/"+r.Plural, func(w http.ResponseWriter, req *http.Request) { s.list(w, req, r) })
	mux.HandleFunc("GET "+objectPath, func(w http.ResponseWriter, req *http.Request) {
		o, ok := s.store.get(r.Plural, key(req))
		if !ok {
			writeError(w, errNotFound)
			return
		}
		writeJSON(w, http.StatusOK, o)
	})
	for _, method := range []string{http.MethodPut, http.MethodPatch} {
		mux.HandleFunc(method+" "+objectPath, func(w http.ResponseWriter, req *http.Request) { s.update(w, req, r, "") })
		mux.HandleFunc(method+" "+objectPath+"/status", func(w http.ResponseWriter, req *http.Request) { s.update(w, req, r, "status") })
	}
	mux.HandleFunc("DELETE "+objectPath, func(w http.ResponseWriter, req *http.Request) {
		o, err := s.store.update(r.Plural, key(req), func(o object) error {
			if o.meta()["deletionTimestamp"] == nil {
				o.meta()["deletionTimestamp"] = time.Now().UTC().Format(time.RFC3339)
				incrementGeneration(o)
			}
			return nil
		})
		writeResult(w, http.StatusOK, o, err)
	})
}

func key(req *http.Request) string { return req.PathValue("namespace") + "/" + req.PathValue("name") }

func (s *Server) create(w http.ResponseWriter, req *http.Request, r Resource) {
	text, err := io.ReadAll(req.Body)
	if err != nil {
		writeError(w, err)
		return
	}
	if !strings.Contains(req.Header.Get("Content-Type"), "json") {
		// Only Events are sent as Protobuf. Discard them.
		writeJSON(w, http.StatusCreated, map[string]any{"apiVersion": r.apiVersion(), "kind": r.Kind, "metadata": map[string]any{}})
		return
	}
	o, err := decode(text)
	if err != nil {
		writeError(w, err)
		return
	}
	o["apiVersion"] = r.apiVersion()
	o["kind"] = r.Kind
	o.meta()["namespace"] = req.PathValue("namespace")
	delete(o, "status")
	o, err = s.store.create(r.Plural, o)
	writeResult(w, http.StatusCreated, o, err)
}

// update handles PUT and PATCH of an object or its status.
func (s *Server) update(w http.ResponseWriter, req *http.Request, r Resource, subresource string) {
	text, err := io.ReadAll(req.Body)
	if err != nil {
		writeError(w, err)
		return
	}
	body, err := decode(text)
	if err != nil {
		writeError(w, err)
		return
	}
	o, err := s.store.update(r.Plural, key(req), func(o object) error {
		if v := body.meta().text("resourceVersion"); v != "" && v != o.meta().text("resourceVersion") {
			return errConflict
		}
		spec := o["spec"]
		defer func() {
			if !reflect.DeepEqual(spec, o["spec"]) {
				incrementGeneration(o)
			}
		}()
		switch {
		case req.Method == http.MethodPatch:
			merge(o, body)
		case subresource != "":
			o[subresource] = body[subresource]
		default:
			status := o["status"]
			clear(o)
			maps.Copy(o, body)
			o["status"] = status
		}
		return nil
	})
	writeResult(w, http.StatusOK, o, err)
}

// incrementGeneration is called on a spec change and on deletion.
func incrementGeneration(o object) {
	generation, _ := o.meta()["generation"].(float64)
	o.meta()["generation"] = generation + 1
}

func (s *Server) list(w http.ResponseWriter, req *http.Request, r Resource) {
	matches, err := parseSelector(req)
	if err != nil {
		writeError(w, err)
		return
	}
	if req.URL.Query().Get("watch") != "" {
		s.watch(w, req, r, matches)
		return
	}
	all, version := s.store.list(r.Plural)
	to, _ := strconv.Atoi(req.URL.Query().Get("continue")) // An empty token means the first page.
	limit, err := strconv.Atoi(req.URL.Query().Get("limit"))
	if err != nil || limit == 0 {
		limit = len(all)
	}
	items := []object{}
	for ; to < len(all) && len(items) < limit; to++ {
		if matches(all[to]) {
			items = append(items, all[to])
		}
	}
	m := map[string]any{"resourceVersion": strconv.Itoa(version)}
	if to < len(all) {
		m["continue"] = strconv.Itoa(to)
	}
	kind := r.Kind + "List"
	apiVersion := r.apiVersion()
	if wantsMetadataOnly(req) {
		kind = "PartialObjectMetadataList"
		apiVersion = "meta.k8s.io/v1"
		for i, o := range items {
			items[i] = object{"kind": "PartialObjectMetadata", "apiVersion": apiVersion, "metadata": o["metadata"]}
		}
	}
	writeJSON(w, http.StatusOK, map[string]any{"kind": kind, "apiVersion": apiVersion, "metadata": m, "items": items})
}

func wantsMetadataOnly(req *http.Request) bool {
	return strings.Contains(req.Header.Get("Accept"), "PartialObjectMetadata")
}

// parseSelector returns a filter for the request's namespace and field selector.
// Only equality is supported.
func parseSelector(req *http.Request) (func(object) bool, error) {
	namespace := req.PathValue("namespace")
	fields := map[string]string{}
	if selector := req.URL.Query().Get("fieldSelector"); selector != "" {
		for pair := range strings.SplitSeq(selector, ",") {
			path, value, ok := strings.Cut(pair, "=")
			if !ok {
				return nil, fmt.Errorf("cannot read field selector %q", selector)
			}
			fields[path] = strings.TrimPrefix(value, "=")
		}
	}
	return func(o object) bool {
		if namespace != "" && o.meta().text("namespace") != namespace {
			return false
		}
		for path, value := range fields {
			if fieldValue(o, path) != value {
				return false
			}
		}
		return true
	}, nil
}

func fieldValue(o map[string]any, path string) string {
	names := strings.Split(path, ".")
	for _, name := range names[:len(names)-1] {
		inner, ok := o[name].(map[string]any)
		if !ok {
			return ""
		}
		o = inner
	}
	text, _ := o[names[len(names)-1]].(string)
	return text
}

// watch streams events until the client disconnects.
func (s *Server) watch(w http.ResponseWriter, req *http.Request, r Resource, matches func(object) bool) {
	version, err := strconv.Atoi(req.URL.Query().Get("resourceVersion"))
	if err != nil || req.URL.Query().Get("sendInitialEvents") != "" {
		// Streaming lists are unsupported; the client falls back to LIST.
		writeJSON(w, http.StatusUnprocessableEntity, status(http.StatusUnprocessableEntity, metav1.StatusReasonInvalid, "list first"))
		return
	}
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(http.StatusOK)
	out := json.NewEncoder(w)
	flush := http.NewResponseController(w)
	for {
		if err := flush.Flush(); err != nil {
			return
		}
		changes, notify := s.store.since(r.Plural, version)
		for _, c := range changes {
			version = c.version
			o := c.Object
			if !matches(o) {
				continue
			}
			if wantsMetadataOnly(req) {
				o = object{"kind": "PartialObjectMetadata", "apiVersion": "meta.k8s.io/v1", "metadata": o["metadata"]}
			}
			if err := out.Encode(map[string]any{"type": c.Type, "object": o}); err != nil {
				return
			}
		}
		if len(changes) > 0 {
			continue
		}
		select {
		case <-notify:
		case <-req.Context().Done():
			return
		}
	}
}

func writeResult(w http.ResponseWriter, code int, o object, err error) {
	if err != nil {
		writeError(w, err)
		return
	}
	writeJSON(w, code, o)
}

func writeError(w http.ResponseWriter, err error) {
	code := http.StatusBadRequest
	reason := metav1.StatusReasonBadRequest
	switch {
	case errors.Is(err, errNotFound):
		code = http.StatusNotFound
		reason = metav1.StatusReasonNotFound
	case errors.Is(err, errExists):
		code = http.StatusConflict
		reason = metav1.StatusReasonAlreadyExists
	case errors.Is(err, errConflict):
		code = http.StatusConflict
		reason = metav1.StatusReasonConflict
	}
	writeJSON(w, code, status(code, reason, err.Error()))
}

func status(code int, reason metav1.StatusReason, message string) metav1.Status {
	return metav1.Status{
		TypeMeta: metav1.TypeMeta{Kind: "Status", APIVersion: "v1"}, Status: metav1.StatusFailure, Code: int32(code), Reason: reason, Message: message,
	}
}

func writeJSON(w http.ResponseWriter, code int, o any) {
	text, err := json.Marshal(o)
	if err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(code)
	_, _ = w.Write(text) // Fails only if the client disconnected.
}
