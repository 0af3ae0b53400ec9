# The server and its clients. README.md lists which folders may depend on which.
add_subdirectory(kv)
add_subdirectory(http)
add_subdirectory(client)
add_subdirectory(api)
add_subdirectory(admin)
