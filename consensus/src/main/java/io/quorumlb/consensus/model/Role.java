package io.quorumlb.consensus.model;

/**
 * A caller's permissions. Each role includes those before it, except that a tenant may delete its own objects, and that
 * a deployer may not start or end the maintenance of a node.
 */
public enum Role {
    /** May read. */
    VIEWER(1, "viewer"),
    /** May create, change and delete the objects that match its {@link Caller#selector}. */
    TENANT(2, "tenant"),
    /** May change the configuration. */
    OPERATOR(3, "operator"),
    /** May delete objects that serve clients, prune and back up. */
    DEPLOYER(4, "deployer"),
    /** May manage nodes and webhooks, and make cluster-wide changes. */
    ADMIN(5, "admin");

    private final int level;
    private final String displayName;

    Role(int level, String displayName) {
        this.level = level;
        this.displayName = displayName;
    }

    /** Returns true if this role includes the required one. */
    public boolean covers(Role needed) {
        return level >= needed.level;
    }

    /** Returns the role's name in certificates, token files and messages. */
    public String displayName() {
        return displayName;
    }
}
