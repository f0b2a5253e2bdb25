package rbacaudit

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
)

// Granted holds the permissions and ServiceAccounts of roles, by role name.
type Granted map[string]*role

type role struct {
	permissions []Permission // Account is unset.
	accounts    []string
}

// rbacObject is a partial role or binding.
type rbacObject struct {
	Metadata struct {
		Name string `json:"name"`
	} `json:"metadata"`
	Rules    []policyRule `json:"rules"`
	RoleRef  reference    `json:"roleRef"`
	Subjects []struct {
		reference

		Namespace string `json:"namespace"`
	} `json:"subjects"`
}

type reference struct {
	Kind string `json:"kind"`
	Name string `json:"name"`
}

type policyRule struct {
	APIGroups []string `json:"apiGroups"`
	Resources []string `json:"resources"`
	Verbs     []string `json:"verbs"`
}

func (r policyRule) permissions() []Permission {
	all := make([]Permission, 0, len(r.APIGroups)*len(r.Resources)*len(r.Verbs))
	for _, group := range r.APIGroups {
		for _, resource := range r.Resources {
			for _, verb := range r.Verbs {
				all = append(all, Permission{Verb: verb, Group: group, Resource: resource})
			}
		}
	}
	return all
}

// Grants parses a JSON list of Roles, ClusterRoles and their bindings. It ignores
// roles that are not bound to a ServiceAccount.
func Grants(list []byte) (Granted, error) {
	var all struct {
		Items []rbacObject `json:"items"`
	}
	if err := json.Unmarshal(list, &all); err != nil {
		return nil, fmt.Errorf("cannot read roles and bindings: %w", err)
	}
	granted := Granted{}
	for _, o := range all.Items {
		for _, s := range o.Subjects {
			if s.Kind == "ServiceAccount" {
				granted.bind(o.RoleRef.Name, s.Namespace+":"+s.Name)
			}
		}
	}
	for _, o := range all.Items {
		if r := granted[o.Metadata.Name]; r != nil {
			for _, rule := range o.Rules {
				r.permissions = append(r.permissions, rule.permissions()...)
			}
		}
	}
	return granted, nil
}

func (g Granted) bind(name, account string) {
	if g[name] == nil {
		g[name] = &role{}
	}
	g[name].accounts = append(g[name].accounts, account)
}

// Unused returns, as "role: permission", the permissions of the selected roles
// that none of their ServiceAccounts used. A watch counts as a list too, because
// informers must list on API servers without streaming lists.
func (g Granted) Unused(r Record, roles func(name string) bool) []string {
	var unused []string
	for name, role := range g {
		if !roles(name) {
			continue
		}
		for _, permission := range role.permissions {
			used := slices.ContainsFunc(role.accounts, func(account string) bool {
				permission.Account = account
				watch := permission
				watch.Verb = "watch"
				return r.Used[permission] || permission.Verb == "list" && r.Used[watch]
			})
			if !used {
				unused = append(unused, name+": "+permission.String())
			}
		}
	}
	slices.SortFunc(unused, cmp.Compare[string])
	return slices.Compact(unused)
}
