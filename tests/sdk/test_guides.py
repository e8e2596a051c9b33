"""Compares the guides' tables with the tests that run their calls, and the documented methods with the wrappers."""

import re

import pytest
from workspace import HERE, ROOT

# In the order of the columns in TEST-SERVER.md: each wrapper's sources, and the pattern of a public method's name.
WRAPPERS = {
    "java": ("src/main/java/compat/kafka/TestKafka.java", r"public [^(=]* (\w+)\("),
    "python": ("compat_kafka/_kafka.py", r"def (\w+)\("),
    "node": ("index.d.ts", r"(?m)^    (\w+)\("),
    "go": ("*.go", r"func \(k \*Kafka\) (\w+)\("),
}


def read_all(*patterns: str) -> str:
    return "".join(file.read_text() for pattern in patterns for file in ROOT.glob(pattern))


def rows_of(text: str) -> list[list[str]]:
    return [line.split("|")[1:-1] for line in text.splitlines() if line.startswith("| ")]


def code_in(cell: str) -> list[str]:
    return re.findall("`([^`]+)`", cell)


def method_of(operation: str, language: str) -> str:
    first, *others = operation.split("-")
    if language == "python":
        return "_".join([first, *others])
    return (first.capitalize() if language == "go" else first) + "".join(word.capitalize() for word in others)


@pytest.mark.parametrize("language", ["python", "node", "go"])
def test_each_call_in_the_table_of_the_guide_runs_in_a_test(language: str) -> None:
    _, operations = read_all(f"docs/guides/{language.upper()}.md").split("## Operations")
    examples = [code for _, cell in rows_of(operations) for code in code_in(cell)]
    folder = (HERE / language).relative_to(ROOT)
    tests = read_all(f"{folder}/assertions*", f"{folder}/features*")
    assert examples
    assert [code for code in examples if code not in tests] == []


@pytest.mark.parametrize("language", WRAPPERS)
def test_wrapper_has_each_documented_method(language: str) -> None:
    _, section = read_all("docs/reference/TEST-SERVER.md").split("\n## Operations")
    tables, exceptions = section.split("\n## ")[0].split("### Methods of the fixtures")
    operations = {
        operation
        for table in re.findall(r"(?m)^\| operation \|.*\n(?:\|.*\n)+", tables)
        for row in rows_of(table)
        for operation in code_in(row[0])
    }
    documented = set()
    for subject, *cells in rows_of(exceptions):
        operations.discard(subject.strip(" `"))
        documented.update(code_in(cells[list(WRAPPERS).index(language)]))
    documented.update(method_of(operation, language) for operation in operations)

    sources, method = WRAPPERS[language]
    assert operations
    assert documented - set(re.findall(method, read_all(f"sdk/{language}/{sources}"))) == set()
