export const FAULT_COLORS = { drop: "text-down", loss: "text-candidate", delay: "text-delayed" };
