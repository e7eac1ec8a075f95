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
final class LabExtension implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, ParameterResolver {
    /** The resource lock of {@link ClusterTest} and {@link SharedClusterTest}. */
    static final String LAB = "site";

    @Override
    public void beforeAll(ExtensionContext context) {
        lab(context);
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        lab(context).awaitConverged(Lab.ALL);
    }

    @Override
    public void afterEach(ExtensionContext context) {
        if (context.getRequiredTestClass().isAnnotationPresent(ClusterTest.class)) {
            lab(context).heal();
            lab(context).restoreMembers();
        }
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == Lab.class;
    }

    @Override
    public Lab resolveParameter(ParameterContext parameter, ExtensionContext context) {
        return lab(context);
    }

    /** The store closes the lab after the JVM's last test. */
    private static Lab lab(ExtensionContext context) {
        return context.getStore(StoreScope.LAUNCHER_SESSION, Namespace.create(LabExtension.class))
                .computeIfAbsent(Lab.class, _ -> Lab.up(), Lab.class);
    }
}
