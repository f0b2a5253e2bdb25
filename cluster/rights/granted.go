package rights

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
)

// Granted are the rights of roles, by the role's name.
type Granted map[string]*role

type role struct {
	permissions []Permission // Of nobody.
	accounts    []string
}

// rbacObject is what is read of a role or of a binding.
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

// Grants reads what kubectl prints, as JSON, of roles and bindings of both
// kinds. Roles that are bound to no account grant nobody anything.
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

// Unused are the rights of these roles that none of the role's accounts has
// used, as "role: right". Whoever watches has to list on servers that do not begin
// a watch with what there is.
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
