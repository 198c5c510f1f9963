package postgresql

// Stats has the connections and statements of an Instance since it was created.
type Stats struct {
	ManagementConnections, TenantConnections, LoginConnections, Statements uint64
	// Open is the current number of connections, including idle ones.
	Open int
}

// Stats returns the connections and statements so far.
func (i *Instance) Stats() Stats {
	i.mu.Lock()
	defer i.mu.Unlock()
	return Stats{
		ManagementConnections: i.connections[management].Load(), TenantConnections: i.connections[managerInTenant].Load(),
		LoginConnections: i.connections[login].Load() + i.connections[application].Load(), Statements: i.statements.Load(), Open: i.open,
	}
}
