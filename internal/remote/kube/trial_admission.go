package kube

import (
	"context"
	"fmt"
	"slices"
)

// admitTrial adapts a trial pod and its Secrets to the rules of the namespace. It creates nothing.
func (n *Node) admitTrial(ctx context.Context, p trialPod) (_ trialPod, err error) {
	_, secrets := p.objects()
	if p.secretEdits, err = n.admitSecret(ctx, p.w, secrets[0]); err != nil {
		return p, err
	}
	rules, unlisted := n.limitRules(ctx)
	if unlisted != nil && !refused(unlisted) { // most namespaces admit the pod without this permission
		return p, unlisted
	}
	var obstacle error
	for _, size := range trialSizes {
		p.resources = size.resources(rules, p.w.main)
		manifest, _ := p.objects()
		if p.podEdits, err = n.admitPod(ctx, p.w, manifest, trialOffers(p.w)); !refused(err) {
			return p, err
		}
		if !size.reserved { // the smallest size shows the obstacle that no size avoids
			obstacle = err
		}
	}
	if unlisted != nil {
		return p, fmt.Errorf("%w (migrator also lacks the permission to list limitranges)", obstacle)
	}
	return p, obstacle
}

func (n *Node) limitRules(ctx context.Context) ([]limitRule, error) {
	var list struct {
		Items []struct{ Spec struct{ Limits []limitRule } }
	}
	err := n.api.get(ctx, n.collection(coreAPI, "limitranges"), &list)
	var rules []limitRule
	for _, item := range list.Items {
		rules = append(rules, item.Spec.Limits...)
	}
	return rules, err
}

// trialOffers are what a trial pod gets only if a policy requires it, besides labels and annotations.
func trialOffers(w workload) []edit {
	offers := []edit{{inSpec, "priorityClassName", w.spec().PriorityClassName}, {inSpec, "nodeSelector", w.spec().NodeSelector}}
	for _, probe := range []string{"livenessProbe", "readinessProbe"} { // the pod ends before they run
		offers = append(offers, edit{inContainers, probe, object{"exec": object{"command": []string{"true", probe}}, "initialDelaySeconds": trialLife}})
	}
	for _, optOut := range meshOptOuts {
		if !slices.Contains(w.optOuts(), optOut) { // a policy may forbid it
			offers = append(offers, edit{optOut.section, optOut.key, nil})
		}
	}
	return offers
}
