package pace

import (
	"path"
	"slices"
	"strings"
)

// unified stands for version 2 of the control groups, in which a process lists no controller.
const unified = ""

// mount is where a hierarchy of control groups can be seen, from the group root downwards.
type mount struct {
	controllers  []string
	root, folder string
}

// cgroupMounts reads the format of /proc/self/mountinfo.
func cgroupMounts(mountinfo string) (mounts []mount) {
	for line := range strings.Lines(mountinfo) {
		left, right, _ := strings.Cut(line, " - ")
		location, kind := strings.Fields(left), strings.Fields(right)
		if len(location) < 5 || len(kind) < 3 {
			continue
		}
		root := strings.ReplaceAll(location[3], `\134`, `\`) // which systemd has in the names of groups
		m := mount{controllers: []string{unified}, root: strings.TrimSuffix(root, "/"), folder: strings.TrimPrefix(location[4], "/")}
		mounts = slices.DeleteFunc(mounts, func(hidden mount) bool { return hidden.folder == m.folder })
		if kind[0] == "cgroup" {
			m.controllers = strings.Split(kind[2], ",")
		}
		if kind[0] == "cgroup" || kind[0] == "cgroup2" {
			mounts = append(mounts, m)
		}
	}
	return mounts
}

// groups returns the process's group for a controller, given its /proc/self/cgroup. The folders
// are that of the group, and then those of the groups around it that it can see.
func (s *system) groups(membership, controller string) (group string, folders []string) {
	for line := range strings.Lines(membership) {
		if parts := strings.SplitN(strings.TrimSpace(line), ":", 3); len(parts) == 3 && slices.Contains(strings.Split(parts[1], ","), controller) {
			group = parts[2]
		}
	}
	for _, m := range s.mounts {
		below, inside := strings.CutPrefix(group+"/", m.root+"/")
		if group == "" || !inside || strings.HasPrefix(group, "/..") || !slices.Contains(m.controllers, controller) {
			continue
		}
		for below = path.Clean("/" + below); below != "/"; below = path.Dir(below) {
			folders = append(folders, m.folder+below)
		}
		return group, append(folders, m.folder)
	}
	return group, nil
}

// readGroups adds the signs of the control groups. ran is for how many seconds the process has run,
// or 0 if the kernel does not keep the times of threads. It is the least that its groups have used.
func (s *system) readGroups(r busySignals, ran float64) {
	membership := s.text("proc/self/cgroup")
	// cpu.stat.local also counts the throttling of groups further out, which a container cannot see.
	_, folders := s.groups(membership, unified)
	for i, folder := range folders {
		if quota, period, _ := strings.Cut(s.text(folder+"/cpu.max"), " "); number(quota) > 0 {
			stat := s.text(folder + "/cpu.stat")
			r[quotaPrefix+folder] = busySignal{number(field(stat, "usage_usec ")) / 1e6, busyShare * number(quota) / number(period)}
			r["throttled "+folder] = busySignal{number(field(stat, "throttled_usec ")) / 1e6, waitingShare}
		}
		if i > 0 {
			continue
		}
		r["held "+folder] = busySignal{number(field(s.text(folder+"/cpu.stat.local"), "throttled_usec ")) / 1e6, waitingShare}
		if ran == 0 { // pressure is second best, because it counts other processes of the group too
			_, stalled, _ := strings.Cut(field(s.text(folder+"/cpu.pressure"), "some "), "total=")
			r["pressure "+folder] = busySignal{number(stalled) / 1e6, 2 * waitingShare}
		}
	}
	limited, folders := s.groups(membership, "cpu")
	counted, accounts := s.groups(membership, "cpuacct")
	for i, folder := range folders {
		if quota := number(s.text(folder + "/cpu.cfs_quota_us")); quota > 0 {
			used := ran
			if counted == limited && i < len(accounts) { // version 1 may count in another hierarchy than it limits
				used = number(s.text(accounts[i]+"/cpuacct.usage")) / 1e9
			}
			r[quotaPrefix+folder] = busySignal{used, busyShare * quota / number(s.text(folder+"/cpu.cfs_period_us"))}
			r["throttled "+folder] = busySignal{number(field(s.text(folder+"/cpu.stat"), "throttled_time ")) / 1e9, waitingShare}
		}
		if i == 0 {
			r["held "+folder] = busySignal{number(field(s.text(folder+"/cpu.stat.local"), "throttled_time ")) / 1e9, waitingShare}
		}
	}
}
