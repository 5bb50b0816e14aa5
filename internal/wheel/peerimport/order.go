package peerimport

import "slices"

// order is the dependency graph of the deliveries.
type order struct {
	after map[*delivery][]*delivery
	// sorted has each delivery after its dependencies.
	sorted []*delivery
	// transitive has all direct and indirect dependencies of the deliveries that are sorted.
	transitive map[*delivery]map[*delivery]bool
}

func newOrder(origins []*origin) *order {
	r := &order{after: map[*delivery][]*delivery{}, transitive: map[*delivery]map[*delivery]bool{}}
	for _, o := range origins {
		for _, d := range o.deliveries {
			r.visit(d, map[*delivery]bool{})
		}
	}
	return r
}

func (r *order) visit(d *delivery, path map[*delivery]bool) {
	if r.transitive[d] != nil {
		return
	}
	path[d] = true
	transitive := map[*delivery]bool{}
	for _, needed := range needs(d.origin) {
		_, overlap := d.clusters.and(needed.clusters)
		switch {
		case needed == d || !overlap:
		case path[needed]:
			d.origin.gap("it and %s wait for each other: choose their order in spec.dependsOn", needed.origin)
		default:
			r.visit(needed, path)
			r.after[d], transitive[needed] = append(r.after[d], needed), true
			for other := range r.transitive[needed] {
				transitive[other] = true
			}
		}
	}
	delete(path, d)
	if direct := r.after[d]; len(direct) > maxDependencies { // drop dependencies that others imply
		r.after[d] = slices.DeleteFunc(slices.Clone(direct), func(needed *delivery) bool {
			return slices.ContainsFunc(direct, func(other *delivery) bool { return r.transitive[other][needed] })
		})
	}
	if count := len(r.after[d]); count > maxDependencies {
		d.origin.gap("it waits for %d Spaces, and spec.dependsOn has the first %d: keep those that it needs", count, maxDependencies)
		r.after[d] = r.after[d][:maxDependencies]
	}
	r.transitive[d], r.sorted = transitive, append(r.sorted, d)
}

// needs returns the deliveries that an object waits for, including the dependencies of its ancestors.
func needs(o *origin) (needed []*delivery) {
	for creator := o; creator != nil; creator = creator.parent {
		for _, other := range creator.after {
			found := provides(other, map[*origin]bool{})
			if needed = appendNew(needed, found...); len(found) == 0 && len(other.gaps) > 0 {
				o.note("it does not wait for %s, which has no Space", other)
			}
		}
	}
	return needed
}

// provides returns the deliveries that make an object ready. Its charts always count: they are what its dependents need.
func provides(o *origin, seen map[*origin]bool) []*delivery {
	if seen[o] {
		return nil
	}
	seen[o] = true
	found := slices.Clone(o.deliveries)
	for _, child := range o.children {
		if o.waits || child.kind == kindHelmRelease {
			found = appendNew(found, provides(child, seen)...)
		}
	}
	if len(found) == 0 { // an object without a Space still passes the order on
		for _, other := range o.after {
			found = appendNew(found, provides(other, seen)...)
		}
	}
	return found
}
