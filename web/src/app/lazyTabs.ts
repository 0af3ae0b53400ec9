// These tabs are bundled into a separate script, which loads after the rest of the page.
export { KvTab } from "@/features/kv/KvTab";
export { MembersTab } from "@/features/members/MembersTab";
