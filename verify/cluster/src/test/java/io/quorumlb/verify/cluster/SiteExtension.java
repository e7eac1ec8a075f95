package io.quorumlb.verify.cluster;

import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ExtensionContext.StoreScope;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/** Provides the lab to tests. Starts it once, waits for convergence before each test, and heals it after each exclusive test. */
final class SiteExtension implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, ParameterResolver {
    /** The resource lock of {@link ClusterTest} and {@link SharedClusterTest}. */
    static final String SITE = "site";

    @Override
    public void beforeAll(ExtensionContext context) {
        site(context);
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        site(context).awaitConverged(Site.ALL, Site.RECOVERY);
    }

    @Override
    public void afterEach(ExtensionContext context) {
        if (context.getRequiredTestClass().isAnnotationPresent(ClusterTest.class)) {
            site(context).heal();
            site(context).restoreMembers();
        }
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == Site.class;
    }

    @Override
    public Site resolveParameter(ParameterContext parameter, ExtensionContext context) {
        return site(context);
    }

    /** The store closes the lab after the JVM's last test. */
    private static Site site(ExtensionContext context) {
        return context.getStore(StoreScope.LAUNCHER_SESSION, Namespace.create(SiteExtension.class))
                .computeIfAbsent(Site.class, _ -> Site.up(), Site.class);
    }
}
