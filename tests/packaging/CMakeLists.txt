# The other tests in this folder build projects or need packages. .ci/run and `make release-check` run them.
raftly_python_test(api_reference_test.py)
raftly_python_test(container_files_test.py)
raftly_python_test(lint_test.py)
raftly_python_test(manuals_test.py)
raftly_python_test(scripts_test.py)
raftly_python_test(terminal_test.py)
