package io.cairn.cli;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.importer.ImportOption.DoNotIncludeTests;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

@AnalyzeClasses(packages = "io.cairn.cli", importOptions = DoNotIncludeTests.class)
@ArchTag("thorough")
class DependenciesTest {
    @ArchTest
    static final ArchRule SHOULD_USE_ONLY_THE_PUBLIC_API_OF_THE_CLIENT =
            noClasses().should().dependOnClassesThat().resideInAPackage("io.cairn.client.internal..");
}
